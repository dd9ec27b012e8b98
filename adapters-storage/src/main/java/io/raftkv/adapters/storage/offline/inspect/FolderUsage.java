package io.raftkv.adapters.storage.offline.inspect;

import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.recovery.DataFolderNames;
import io.raftkv.adapters.storage.value.ValueFormat;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The earlier use of a data folder, and the room that it has.
 *
 * @param isNew whether no server has run with the folder. A restored folder is new; a migrated or
 *     recovered folder is not.
 * @param hadValuesOnDisk whether a server has run with values on disk there
 * @param roomBytes the free space of the disk, plus the size of the folder's logs, snapshots and
 *     values
 */
public record FolderUsage(boolean isNew, boolean hadValuesOnDisk, long roomBytes) {
  /** The depth of a shard's segments in the folder of the Raft log. It also ends loops of links. */
  private static final int DEPTH = 5;

  /**
   * Looks at a folder, which may be missing or in use. Changes nothing. Unreadable files do not
   * count, since the start reports them.
   */
  public static FolderUsage of(Path dataFolder, Path raftFolder) {
    Path data = dataFolder.toAbsolutePath();
    Path log = data.resolve(DataFolderNames.LOG);
    List<File> files =
        Stream.of(
                log,
                data.resolve(DataFolderNames.SNAPSHOTS),
                data.resolve(DataFolderNames.SHARDS),
                raftFolder.toAbsolutePath())
            .filter(folder -> folder.normalize().startsWith(data.normalize()))
            .flatMap(folder -> filesBelow(folder.toFile(), DEPTH))
            .distinct()
            .toList();

    return new FolderUsage(
        !hasRun(data),
        Files.exists(data.resolve(DataFolderNames.VALUES_ON_DISK))
            || files.stream().map(File::getName).anyMatch(ValueFormat::isValueFile),
        freeBytes(data) + files.stream().mapToLong(File::length).sum());
  }

  /**
   * Notes durably that the folder runs with values on disk. Creates the folder if it is missing.
   */
  public static void markValuesOnDisk(Path dataFolder) throws IOException {
    NioFolder folder = NioFolder.at(dataFolder);
    if (!Files.exists(dataFolder.resolve(DataFolderNames.VALUES_ON_DISK))) {
      try (DiskFile mark = folder.create(DataFolderNames.VALUES_ON_DISK)) {
        mark.sync();
      }
    }
    folder.sync();
  }

  /** Returns whether the folder has a server's log or a member's identity. */
  static boolean hasRun(Path data) {
    return entries(data.resolve(DataFolderNames.LOG).toFile())
            .filter(File::isFile)
            .anyMatch(file -> !file.getName().equals(DataFolderNames.LOCK))
        || entries(data.toFile()).map(File::getName).anyMatch(FolderUsage::isLeftByRun);
  }

  /** A recovery keeps the node's identity under a longer name, and a migration keeps the log so. */
  private static boolean isLeftByRun(String name) {
    return name.startsWith(DataFolderNames.MEMBER) || name.startsWith(DataFolderNames.LOG + ".");
  }

  private static long freeBytes(Path folder) {
    Path parent = folder.getParent();
    // Some network file systems report so much that a sum would overflow.
    return parent == null || Files.exists(folder)
        ? Math.min(Long.MAX_VALUE / 2, folder.toFile().getUsableSpace())
        : freeBytes(parent);
  }

  private static Stream<File> filesBelow(File entry, int depth) {
    if (entry.isFile()) {
      return Stream.of(entry);
    }
    return depth == 0
        ? Stream.empty()
        : entries(entry).flatMap(file -> filesBelow(file, depth - 1));
  }

  private static Stream<File> entries(File folder) {
    File[] entries = folder.listFiles();
    return entries == null ? Stream.empty() : Arrays.stream(entries);
  }
}
