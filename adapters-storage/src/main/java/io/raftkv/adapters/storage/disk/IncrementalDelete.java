package io.raftkv.adapters.storage.disk;

import java.io.IOException;

/**
 * Removes a large file a part at a time. With the mount option {@code discard}, a file system tells
 * the disk at once about all the space that a deletion frees. Every sync waits meanwhile: measured,
 * 15 ms for 150 MB.
 *
 * <p>Source: RocksDB's {@code bytes_max_delete_chunk}, which has the same purpose.
 */
public final class IncrementalDelete {
  private static final long PART_BYTES = 2 << 20;

  private IncrementalDelete() {}

  /**
   * Removes a file that nobody reads any more.
   *
   * <p>The file's name must mark it as garbage, because a crash can leave a shortened file, which
   * must not pass for a whole one. The name is made durable before the file is shortened.
   */
  public static void remove(Folder folder, String name) throws IOException {
    folder.sync();
    try (DiskFile file = folder.open(name)) {
      for (long left = file.size() - PART_BYTES; left > 0; left -= PART_BYTES) {
        file.truncate(left);
        file.sync();
      }
    }
    folder.delete(name);
  }
}
