package io.raftkv.adapters.storage.offline.inspect;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.disk.NioFolder;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The room that a data folder has. */
public final class FolderRoom {
  /** The depth of a shard's segments in the folder of the Raft log. It also ends loops of links. */
  private static final int DEPTH = 5;

  private FolderRoom() {}

  /**
   * Returns the free space of the disk, plus the size of the folder's logs, snapshots and values.
   * The folder may be missing or in use. Changes nothing. Unreadable files do not count, since the
   * start reports them.
   */
  public static long bytes(DataDirectory found, Path raftFolder) {
    Path data = found.path().toAbsolutePath();
    List<File> files =
        Stream.of(
                data.resolve(DataDirectory.LOG),
                data.resolve(DataDirectory.SNAPSHOTS),
                data.resolve(DataDirectory.SHARDS),
                raftFolder.toAbsolutePath())
            .filter(folder -> folder.normalize().startsWith(data.normalize()))
            .flatMap(folder -> filesBelow(folder.toFile(), DEPTH))
            .distinct()
            .toList();

    // Some network file systems report so much that a sum would overflow.
    long free = NioFolder.nearestExisting(data).toFile().getUsableSpace();
    return Math.min(Long.MAX_VALUE / 2, free) + files.stream().mapToLong(File::length).sum();
  }

  private static Stream<File> filesBelow(File entry, int depth) {
    if (entry.isFile()) {
      return Stream.of(entry);
    }
    File[] entries = depth == 0 ? null : entry.listFiles();
    return entries == null
        ? Stream.empty()
        : Arrays.stream(entries).flatMap(file -> filesBelow(file, depth - 1));
  }
}
