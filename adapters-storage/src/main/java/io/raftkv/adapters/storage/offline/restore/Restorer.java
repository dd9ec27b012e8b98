package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.Plan;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.SnapshotSummary;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.offline.folder.OfflineFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotAdoption;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotReader;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.snapshot.StateCheck;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates a data folder from a snapshot. After a power failure the folder holds either no data or
 * the whole state.
 *
 * <p>The snapshot's term is left out, since the new log counts its own terms. The state is marked
 * as restored, so that its revisions continue above all that clients may have seen.
 */
public final class Restorer {
  private Restorer() {}

  /** A folder that is ready for a server. */
  public sealed interface Result {
    /** Describes the whole backup. */
    SnapshotSummary summary();

    /** Returns the users, API keys and revoked tokens in the backup. */
    AuthState authState();

    record Restored(String file, long bytes, SnapshotSummary summary, AuthState authState)
        implements Result {}

    /**
     * The folder was restored from a backup with shards.
     *
     * @param shards the number of shards in the backup
     * @param own the shards that the folder has besides the first group
     * @param keys the number of keys in the folder
     */
    record FromShards(
        SnapshotSummary summary, int shards, List<Long> own, long keys, AuthState authState)
        implements Result {
      public FromShards {
        own = List.copyOf(own);
      }
    }
  }

  /**
   * Returns why nothing can be restored into the folder, and what to do; null if a restore can
   * begin.
   */
  public static @Nullable String rejectionReason(Path dataFolder) {
    return Plan.of(DataDirectory.read(dataFolder), Purpose.RESTORE).rejectionReason();
  }

  /**
   * Restores a plain file, which is verified as a whole before anything is written.
   *
   * @throws IOException if the file or the disk fails, or if the disk is full
   */
  public static ToolResult<Result> of(Path file, Path dataFolder, DataKeys keys, Progress progress)
      throws IOException {
    try (InputStream first = SnapshotAdoption.asBackup(file);
        InputStream second = SnapshotAdoption.asBackup(file)) {
      progress.expect(2 * Files.size(file));
      var _ = SnapshotReader.load(progress.counting(first), new StateCheck());
      return of(second, file.toString(), dataFolder, keys, progress);
    } catch (MalformedBytesException e) {
      return refused(file.toString(), e);
    }
  }

  /**
   * Restores a snapshot from a stream, which must end with the snapshot. The data is verified while
   * it is written, and gets its final name only if all of it is sound.
   *
   * @param from the origin of the stream, for messages
   * @throws IOException if the stream or the disk fails, or if the disk is full
   */
  public static ToolResult<Result> of(
      InputStream in, String from, Path dataFolder, DataKeys keys, Progress progress)
      throws IOException {
    return into(dataFolder, keys, folder -> adopt(folder, from, progress.counting(in), true));
  }

  /**
   * Works as {@link #of(InputStream, String, Path, DataKeys, Progress)}, for a server that only
   * shows the state. Its revisions begin with the snapshot's and are not bumped.
   */
  public static ToolResult<Result> onTrial(
      InputStream in, String from, Path dataFolder, DataKeys keys, Progress progress)
      throws IOException {
    return into(dataFolder, keys, folder -> adopt(folder, from, progress.counting(in), false));
  }

  /** Runs a restore of any kind, without the shards that an interrupted one has left. */
  static ToolResult<Result> into(Path dataFolder, DataKeys keys, OfflineFolder.Work<Result> restore)
      throws IOException {
    return OfflineFolder.change(
        dataFolder,
        Purpose.RESTORE,
        keys,
        folder -> {
          WorkFolder.remove(dataFolder.resolve(DataDirectory.SHARDS));
          return restore.run(folder);
        });
  }

  /** Stores the snapshot in a folder that is checked and locked. */
  static ToolResult<Result> adopt(
      OfflineFolder locked, String from, InputStream source, boolean restored) throws IOException {
    try {
      SnapshotFolder folder = new SnapshotFolder(locked.snapshots());
      folder.removeUnfinished();
      SnapshotAdoption.Adopted adopted = new SnapshotAdoption(folder).ofSeed(source, restored);
      return new ToolResult.Done<>(
          new Result.Restored(
              folder.describe(adopted.stored()),
              adopted.bytes(),
              SnapshotSummary.of(adopted.header()),
              adopted.authState()));
    } catch (MalformedBytesException e) {
      return refused(from, e);
    }
  }

  static ToolResult<Result> refused(String from, MalformedBytesException e) {
    return new ToolResult.Refused<>(
        e instanceof UnreadableBytesException unreadable
            ? String.valueOf(unreadable.in(from).getMessage())
            : "%s is not a whole snapshot: %s; nothing was restored: take another snapshot or backup"
                .formatted(from, e.getMessage()));
  }
}
