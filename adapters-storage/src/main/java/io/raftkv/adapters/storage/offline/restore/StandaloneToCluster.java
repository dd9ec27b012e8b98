package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.offline.folder.OfflineFolder;
import io.raftkv.adapters.storage.offline.folder.ReadOnlyFolder;
import io.raftkv.adapters.storage.recovery.Recovery;
import io.raftkv.adapters.storage.segment.SegmentFile;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.UnreadableValueException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the data folder of a standalone server for the first node of a cluster. One snapshot
 * then holds the whole state with its history, and the log is moved aside.
 *
 * <p>A power failure leaves a folder that a standalone server can still use, or one that is ready.
 * Repeating the migration does no harm.
 */
public final class StandaloneToCluster {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  private StandaloneToCluster() {}

  /**
   * A folder that is ready.
   *
   * @param snapshot the path of the snapshot with the whole state
   * @param replayed the number of log entries that were in no snapshot before
   * @param logAside the new path of the log; null if there was no log to move
   * @param historyLoss why the history was left out; null if the snapshot has it
   */
  public record Ready(
      AppliedState state,
      String snapshot,
      long replayed,
      @Nullable String logAside,
      @Nullable String historyLoss) {}

  /**
   * Prepares the data folder.
   *
   * @throws IOException if a file cannot be read, or if the disk fails or is full
   */
  public static ToolResult<Ready> of(Path dataFolder, DataKeys keys, Progress progress)
      throws IOException {
    try (SeedState state = SeedState.withHistory(keys)) {
      return OfflineFolder.change(
          dataFolder, Purpose.MIGRATE, keys, folder -> run(folder, state, progress));
    } catch (UnreadableValueException e) {
      return new ToolResult.Refused<>(
          e.getMessage()
              + "; nothing was changed: overwrite or delete the keys that raftkv verify names, or restore a backup");
    }
  }

  private static ToolResult<Ready> run(OfflineFolder folder, SeedState state, Progress progress)
      throws IOException, UnreadableBytesException {
    Folder logRead = new ReadOnlyFolder(folder.log(), true, progress);
    SnapshotFolder read =
        new SnapshotFolder(new ReadOnlyFolder(folder.snapshots(), true, progress));
    progress.expect(bytes(logRead, read));
    Recovery.Result recovered = new Recovery(logRead, read, state.target()).run();
    return switch (recovered) {
      case Recovery.Result.Refused refused -> new ToolResult.Refused<>(refused.reason());
      case Recovery.Result.Recovered found ->
          found.lastIndex() == 0
              ? new ToolResult.Refused<>(
                  folder.found().path()
                      + " holds no data: nothing is to be migrated; start the first node of a"
                      + " cluster with another, empty folder")
              : new ToolResult.Done<>(finish(folder, state, found));
    };
  }

  private static long bytes(Folder log, SnapshotFolder snapshots) throws IOException {
    long bytes = snapshots.newestBytes();
    for (SegmentFile segment : SegmentFile.list(log)) {
      bytes += log.size(segment.name());
    }
    return bytes;
  }

  private static Ready finish(
      OfflineFolder folder, SeedState state, Recovery.Result.Recovered found) throws IOException {
    state.readValues();
    SnapshotFolder snapshots = new SnapshotFolder(folder.snapshots());
    snapshots.setAside(found.skipped());
    snapshots.removeUnfinished();
    SnapshotFolder.Stored newest;
    String loss = null;
    try {
      newest =
          found.snapshotIndex() == found.lastIndex()
              ? snapshots.newestFirst().getFirst() // the recovery has just verified it
              : state.writeWithHistory(snapshots);
    } catch (IOException e) {
      if (!(e.getCause() instanceof UnreadableValueException)) {
        throw e;
      }
      loss = e.getMessage(); // all current values were readable
      newest = state.write(snapshots, false, () -> {});
    }
    String aside = folder.found().hasStandaloneLog() ? moveLog(folder.found().path()) : null;
    return new Ready(state.view(), snapshots.describe(newest), found.replayed(), aside, loss);
  }

  /**
   * Moves the log's folder aside in one step, with the lock. A starting server makes a new folder.
   */
  private static String moveLog(Path dataFolder) throws IOException {
    String name = DataDirectory.LOG + ".migrated-" + TIME.format(Instant.now());
    Path aside = dataFolder.resolve(name);
    for (int more = 2; Files.exists(aside); more++) {
      aside = dataFolder.resolve(name + "-" + more);
    }
    Folder root = NioFolder.existing(dataFolder);
    root.delete(DataDirectory.HAS_LOG);
    root.sync();
    NioFolder.move(dataFolder.resolve(DataDirectory.LOG), aside);
    return aside.toString();
  }
}
