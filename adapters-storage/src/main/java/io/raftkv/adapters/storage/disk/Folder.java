package io.raftkv.adapters.storage.disk;

import io.raftkv.adapters.storage.cipher.DataKeys;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A folder of files on a disk. Thread-safe.
 *
 * <p>A created, renamed or deleted name is visible at once, but survives a power loss only after
 * {@link #sync}. The bytes written to a file survive only after {@link DiskFile#sync}.
 */
public interface Folder {
  /** Returns the names of the files in the folder, in order. */
  List<String> list() throws IOException;

  /**
   * Creates a new, empty file.
   *
   * @throws java.nio.file.FileAlreadyExistsException if the name is taken
   */
  DiskFile create(String name) throws IOException;

  /**
   * Opens an existing file for reading and writing.
   *
   * @throws java.nio.file.NoSuchFileException if the file does not exist
   */
  DiskFile open(String name) throws IOException;

  /**
   * Opens an existing file for reading only.
   *
   * @throws java.nio.file.NoSuchFileException if the file does not exist
   */
  DiskFile openToRead(String name) throws IOException;

  /**
   * Renames a file atomically, and replaces any file that has the new name.
   *
   * @throws NoSpaceException if the disk is too full to rename the file; nothing has changed then
   */
  void rename(String from, String to) throws IOException;

  /**
   * Deletes a file, if it exists.
   *
   * @throws NoSpaceException if the disk is too full even to delete the file; nothing has changed
   *     then
   */
  void delete(String name) throws IOException;

  /** Deletes an unfinished file after a failure. A second failure is added to the first. */
  default void discard(String name, Exception failure) {
    try {
      delete(name);
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  /** Returns the length of an existing file, in bytes. */
  default long size(String name) throws IOException {
    try (DiskFile file = openToRead(name)) {
      return file.size();
    }
  }

  /** Makes all names that were created, renamed or deleted so far durable. */
  void sync() throws IOException;

  /** Returns how many more bytes the disk can take, as the system reports; 0 if full or unknown. */
  long usableBytes() throws IOException;

  /** Returns what tells the file with this name from any other file; null if there is none. */
  default @Nullable Object identity(String name) throws IOException {
    return name;
  }

  /**
   * Locks the folder for this process until the lock is closed or the process ends.
   *
   * @return the lock; null if the folder is already locked
   */
  @Nullable Closeable tryLock(String name) throws IOException;

  /**
   * Takes a shared lock, which keeps processes from locking the folder for themselves. The lock
   * ends when it is closed or the process ends. Any number of callers can share it.
   *
   * <p>This method never creates the lock file. If the file is missing, nothing is locked, and
   * another process can still lock the folder.
   *
   * @return the shared lock; null if the folder is locked
   */
  @Nullable Closeable tryShare(String name) throws IOException;

  /** Returns the keys with which readers and writers treat the batches and snapshots in here. */
  DataKeys keys();

  /** Returns the path of the name in this folder, for messages. */
  String describe(String name);
}
