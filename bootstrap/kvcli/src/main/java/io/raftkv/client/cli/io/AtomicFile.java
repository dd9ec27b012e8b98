package io.raftkv.client.cli.io;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.CopyOption;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * A file that gets its name only when it is complete and on disk. Until then it is named {@code
 * FILE.part}. Only its owner can read it, since it holds data that the server protects.
 */
public final class AtomicFile {
  private final Path file;
  private final boolean force;

  /**
   * Prepares a file, which {@link #write} creates.
   *
   * @param force whether to replace an existing file
   */
  public AtomicFile(Path file, boolean force) {
    this.file = file;
    this.force = force;
  }

  /** The source of the file's content. */
  @FunctionalInterface
  public interface Content<T> {
    /** Writes the whole content and returns a result, which {@link AtomicFile#write} passes on. */
    T writeTo(FileChannel out) throws IOException;
  }

  /**
   * Writes the file and returns the result of the content.
   *
   * @throws CliException if the file cannot be written; no part of it remains then
   */
  public <T> T write(Content<T> content) {
    requireRegular(file);
    refuseExisting();
    Path part = file.resolveSibling(file.getFileName() + ".part");
    try (FileChannel out =
            FileChannel.open(part, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = out.tryLock()) {
      if (lock == null) {
        throw new CliException(
            CliException.USAGE, "a write to " + part + " by another kvcli is under way");
      }
      return write(content, part, out);
    } catch (IOException e) {
      throw new CliException(
          CliException.USAGE, part + " could not be written: " + FileErrors.reason(e));
    }
  }

  private <T> T write(Content<T> content, Path part, FileChannel out) throws IOException {
    try {
      restrictToOwner(part);
      out.truncate(0); // an interrupted run may have left bytes
      T result = content.writeTo(out);
      out.force(true);
      publish(part);
      return result;
    } catch (IOException | RuntimeException e) {
      Files.deleteIfExists(part);
      throw e;
    }
  }

  private static void restrictToOwner(Path part) throws IOException {
    try {
      Files.setPosixFilePermissions(part, PosixFilePermissions.fromString("rw-------"));
    } catch (UnsupportedOperationException e) {
      // the file system has no such permissions
    }
  }

  /** Refuses a folder, a pipe and a device. The file need not exist. */
  public static void requireRegular(Path file) {
    if (Files.isDirectory(file) || file.getFileName() == null) {
      throw new CliException(CliException.USAGE, file + " is a folder; name a file in it");
    }
    if (isSpecial(file)) {
      throw new CliException(
          CliException.USAGE, file + " is a pipe or a device; name a regular file");
    }
  }

  /** Returns whether the new file would replace a pipe or device, whose reader gets nothing. */
  private static boolean isSpecial(Path file) {
    // /dev/stdout is a link to a regular file if the output is redirected to one.
    return (Files.exists(file) && !Files.isRegularFile(file))
        || (Files.isSymbolicLink(file) && file.toAbsolutePath().startsWith("/dev"));
  }

  private void refuseExisting() {
    if (!force && Files.exists(file)) {
      throw new CliException(
          CliException.USAGE, file + " exists; name another file, or replace it with --force");
    }
  }

  /** Gives the file its final name, and syncs the folder so that the name is on disk. */
  private void publish(Path part) throws IOException {
    CopyOption[] options =
        force
            ? new CopyOption[] {StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING}
            : new CopyOption[] {};
    try {
      Files.move(part, file, options);
    } catch (FileAlreadyExistsException e) {
      refuseExisting(); // another process has just created it
      throw e;
    }
    syncFolderOf(file);
  }

  /** Syncs the folder of a file, so that a change of the file's name is on disk. */
  public static void syncFolderOf(Path file) {
    Path folder = file.toAbsolutePath().getParent();
    if (folder != null) {
      try (FileChannel names = FileChannel.open(folder, StandardOpenOption.READ)) {
        names.force(true);
      } catch (IOException e) {
        // Not every system can open a folder. The content is on disk in any case.
      }
    }
  }
}
