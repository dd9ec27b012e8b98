package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.offline.SecurityFile;
import io.raftkv.adapters.storage.recovery.DataFolderNames;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The files and folders that keep a data folder from being restored into. The lock and the
 * unfinished files of an interrupted restore do not count, so that the restore can be repeated.
 */
final class ExistingData {
  /**
   * The folder that ext4 creates at the root of each file system. A data folder may be such a root.
   */
  private static final String LOST_AND_FOUND = "lost+found";

  private static final int NAMED_MAX = 3;

  private ExistingData() {}

  /**
   * Returns the paths of the existing data, relative to the data folder. A missing folder has none.
   */
  static List<String> of(Path dataFolder) throws IOException {
    List<String> found = new ArrayList<>();
    if (!Files.exists(dataFolder)) {
      return found;
    }
    for (String name : names(dataFolder)) {
      Path entry = dataFolder.resolve(name);
      if (!Files.isDirectory(entry)) {
        // A refused start may leave the mark. Neither file holds data.
        if (!name.equals(DataFolderNames.VALUES_ON_DISK) && !name.startsWith(SecurityFile.NAME)) {
          found.add(name);
        }
        continue;
      }
      switch (name) {
        case DataFolderNames.LOG -> add(found, name, names(entry), ExistingData::isLock);
        case DataFolderNames.SNAPSHOTS ->
            add(found, name, names(entry), SnapshotFolder::isUnfinished);
        case LOST_AND_FOUND, DataFolderNames.KEYRING, DataFolderNames.RESTORING -> {}
        case DataFolderNames.SHARDS -> {
          if (!Files.exists(dataFolder.resolve(DataFolderNames.RESTORING))) {
            found.add(name + "/");
          }
        }
        default -> found.add(name + "/");
      }
    }
    return found;
  }

  /** Returns the existing data in the two folders only. */
  static List<String> of(Folder log, Folder snapshots) throws IOException {
    List<String> found = new ArrayList<>();
    add(found, DataFolderNames.LOG, log.list(), ExistingData::isLock);
    add(found, DataFolderNames.SNAPSHOTS, snapshots.list(), SnapshotFolder::isUnfinished);
    return found;
  }

  static List<String> names(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static void add(
      List<String> found, String folder, List<String> names, Predicate<String> isIgnored) {
    for (String name : names) {
      if (!isIgnored.test(name)) {
        found.add(folder + "/" + name);
      }
    }
  }

  private static boolean isLock(String name) {
    return name.equals(DataFolderNames.LOCK);
  }

  /** Returns whether the only file is a snapshot, as after a successful restore. */
  static boolean isRestored(List<String> existing) {
    return existing.size() == 1
        && existing.getFirst().startsWith(DataFolderNames.SNAPSHOTS + "/")
        && SnapshotFolder.isSnapshot(
            existing.getFirst().substring(DataFolderNames.SNAPSHOTS.length() + 1));
  }

  /** Returns the names of a few files, and the number of the others. */
  static String describe(List<String> existing) {
    int more = existing.size() - NAMED_MAX;
    String named = String.join(", ", existing.subList(0, Math.min(NAMED_MAX, existing.size())));
    return named
        + (more > 0
            ? " and " + more + " more lie there"
            : named.contains(",") ? " lie there" : " lies there");
  }
}
