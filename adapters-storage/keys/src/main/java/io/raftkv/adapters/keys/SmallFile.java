package io.raftkv.adapters.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** A reader of small text files with keys, tokens or certificates. */
final class SmallFile {
  private static final int MEBIBYTE = 1 << 20;
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private SmallFile() {}

  /**
   * Returns the text of a regular file of at most 1 MiB, without a byte order mark.
   *
   * @param role the file's role in messages, such as "key file"
   */
  static String read(String role, String path) throws IOException {
    String subject = "the " + role + " " + path;
    try {
      String text = new String(bytes(Path.of(path)), UTF_8);
      return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    } catch (NoSuchFileException e) {
      throw new IOException(subject + " does not exist", e);
    } catch (AccessDeniedException e) {
      throw new IOException(subject + " cannot be read: permission denied", e);
    } catch (IOException | InvalidPathException e) {
      throw new IOException(subject + " cannot be read: " + e.getMessage(), e);
    }
  }

  private static byte[] bytes(Path path) throws IOException {
    // Opening a pipe would block until another process writes to it.
    if (!Files.readAttributes(path, BasicFileAttributes.class).isRegularFile()) {
      throw new IOException("it is not a regular file");
    }
    try (InputStream in = Files.newInputStream(path)) {
      byte[] bytes = in.readNBytes(MEBIBYTE + 1);
      if (bytes.length > MEBIBYTE) {
        throw new IOException("it is larger than 1 MiB");
      }
      return bytes;
    }
  }
}
