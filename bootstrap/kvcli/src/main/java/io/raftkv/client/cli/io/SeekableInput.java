package io.raftkv.client.cli.io;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The input of a command that reads it more than once. A pipe gives its bytes only once, so they
 * are copied to a temporary file first. That file has no name, so it ends with the process.
 */
public final class SeekableInput {
  private static final Path STANDARD_INPUT = Path.of("-");
  private static final int PART_BYTES = 64 << 10;

  private SeekableInput() {}

  /** Returns whether the path gives its bytes only once. */
  public static boolean isStream(Path path) {
    return path.equals(STANDARD_INPUT) || !Files.isRegularFile(path);
  }

  /**
   * Opens a file, a pipe, or the standard input if the path is {@code -}. Waits until a pipe ends.
   *
   * @throws CliException if the temporary file cannot be written
   */
  public static FileChannel open(Path path, InputStream standardInput) throws IOException {
    if (!isStream(path)) {
      return FileChannel.open(path);
    }
    if (path.equals(STANDARD_INPUT)) {
      return copy(path, standardInput);
    }
    try (InputStream in = Files.newInputStream(path)) {
      return copy(path, in);
    }
  }

  private static FileChannel copy(Path path, InputStream in) throws IOException {
    FileChannel copy = temporaryFile(path);
    try {
      byte[] part = new byte[PART_BYTES];
      for (int count = in.read(part); count >= 0; count = in.read(part)) {
        append(path, copy, ByteBuffer.wrap(part, 0, count));
      }
      return copy.position(0);
    } catch (IOException | CliException e) {
      copy.close();
      throw e;
    }
  }

  private static FileChannel temporaryFile(Path path) {
    try {
      // Only the owner can read the file, and the JDK removes its name as soon as it is open.
      return FileChannel.open(
          Files.createTempFile("kvcli-", ".tmp"),
          StandardOpenOption.READ,
          StandardOpenOption.WRITE,
          StandardOpenOption.DELETE_ON_CLOSE);
    } catch (IOException e) {
      throw noCopy(path, e);
    }
  }

  private static void append(Path path, FileChannel copy, ByteBuffer bytes) {
    try {
      while (bytes.hasRemaining()) {
        copy.write(bytes);
      }
    } catch (IOException e) {
      throw noCopy(path, e);
    }
  }

  private static CliException noCopy(Path path, IOException why) {
    return new CliException(
        CliException.USAGE,
        "%s could not be copied to a temporary file in %s: %s; nothing was written; save it to a file, and import that"
            .formatted(path, System.getProperty("java.io.tmpdir"), FileErrors.reason(why)));
  }
}
