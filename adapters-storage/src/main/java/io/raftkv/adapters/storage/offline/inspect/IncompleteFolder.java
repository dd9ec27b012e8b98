package io.raftkv.adapters.storage.offline.inspect;

import io.raftkv.adapters.storage.recovery.DataFolderNames;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.value.ValueFormat;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The check for a data folder that lacks its log because a copy or a restore has not finished. */
public final class IncompleteFolder {
  private IncompleteFolder() {}

  /**
   * Returns why no server may start with the folder, and what to do; null if one may. Reads only
   * names.
   *
   * @param hasServedAlone whether other files show that a standalone server has run with the folder
   */
  public static @Nullable String rejectionReason(Path dataFolder, boolean hasServedAlone) {
    if (FolderUsage.hasRun(dataFolder)) {
      return null;
    }
    List<String> names = snapshotFiles(dataFolder);
    Path above = dataFolder.toAbsolutePath().normalize().getParent();
    if (names.isEmpty()
        && above != null
        && snapshotFiles(above).stream().anyMatch(SnapshotFolder::isSnapshot)
        && !FolderUsage.hasRun(above)) {
      return dataFolder
          + " is empty, but "
          + above
          + " holds restored data; nothing was changed: name that"
          + " folder as storage.data_dir, or move its snapshots away and restore into the empty one";
    }
    long snapshots = names.stream().filter(SnapshotFolder::isSnapshot).count();
    // A restore leaves one snapshot, and an interrupted first start may add value files.
    boolean hadLog =
        snapshots == 0
            ? names.stream().anyMatch(ValueFormat::isValueFile)
            : snapshots > 1 || hasServedAlone;
    if (hadLog) {
      return dataFolder
          + " has files of a server, but neither its log nor "
          + DataFolderNames.MEMBER
          + "; nothing was changed: copy the whole folder, or give up the writes after the newest snapshot with raftkv restore --from SNAPSHOT --data-dir NEW";
    }
    return snapshots == 0
            && (names.stream().anyMatch(SnapshotFolder::isUnfinished)
                || Files.exists(dataFolder.resolve(DataFolderNames.RESTORING)))
        ? "the restore of " + dataFolder + " was interrupted; run raftkv restore again"
        : null;
  }

  private static List<String> snapshotFiles(Path dataFolder) {
    String[] found = dataFolder.resolve(DataFolderNames.SNAPSHOTS).toFile().list();
    return found == null ? List.of() : List.of(found);
  }
}
