package io.raftkv.adapters.storage.recovery;

import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.adapters.storage.snapshot.Snapshotter;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.log.LogPrefix;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.key.UnreadableValueException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the history at a start if the newest snapshot lacks it, as that of a release with all
 * values in the heap does: loads the older of the two snapshots, and applies the log up to the
 * newest one. Then watches and reads can begin before the newest snapshot, as if the node had not
 * been restarted.
 *
 * <p>The newest snapshot still decides. Its checksums are verified, and the state must be equal to
 * the one that its header describes. Otherwise the snapshot itself is loaded.
 */
public final class HistoryReplay {
  private static final Logger LOG = LogManager.getLogger(HistoryReplay.class);

  /**
   * The log holds the entries between the two snapshots and those after the newest one. Each part
   * has at most the length at which a snapshot is due. The third part is for the entries that
   * arrive while a snapshot is written.
   */
  private static final int LOG_PARTS = 3;

  private final SnapshotFolder snapshots;
  private final ReplicatedState state;
  private final LogPrefix log;

  /** Creates a replay into an empty state. */
  public HistoryReplay(SnapshotFolder snapshots, ReplicatedState state, LogPrefix log) {
    this.snapshots = snapshots;
    this.state = state;
    this.log = log;
  }

  /**
   * Brings the state to the newest snapshot. Returns the header of that snapshot. Returns null if
   * the caller must load a snapshot, because there is no history to keep, or the snapshot has it.
   * The state is still empty then.
   *
   * @throws IOException if the newest snapshot could be read once, but not again
   */
  public @Nullable SnapshotHeader run() throws IOException {
    SnapshotFolder.Stored newest;
    SnapshotHeader goal;
    long first = 1;
    try {
      List<SnapshotFolder.Stored> stored = snapshots.newestFirst();
      if (stored.isEmpty()) {
        return null;
      }
      newest = stored.getFirst();
      SnapshotFolder.Stored older = stored.size() == 1 ? null : stored.get(1);
      first += older == null ? 0 : older.index();
      long longest = LOG_PARTS * Snapshotter.longestInterval(snapshots.bytes(newest));
      if (snapshots.loadsHistorySince(newest, older)
          || !log.reachBackTo(first, newest.index(), longest)
          || wouldCopyValues(older, newest)) {
        return null;
      }
      goal = snapshots.verify(newest);
      if (older != null) {
        var _ = snapshots.install(older, state);
      }
    } catch (IOException
        | MalformedBytesException
        | UnreadableValueException
        | UncheckedIOException e) {
      return null; // the caller finds the same error, if it matters
    }
    if (!replay(first, newest.index()) || !state.view().equals(goal.view())) {
      LOG.info("the history before the newest snapshot is not available after this start");
      load(newest);
    }
    return goal;
  }

  /** Returns whether the older snapshot holds the values that the newest one finds in files. */
  private boolean wouldCopyValues(
      SnapshotFolder.@Nullable Stored older, SnapshotFolder.Stored newest)
      throws IOException, MalformedBytesException {
    return older != null
        && snapshots.valueFiles(older).isEmpty()
        && !snapshots.valueFiles(newest).isEmpty();
  }

  private boolean replay(long first, long last) {
    try {
      log.read(
          first,
          last,
          entry -> {
            var _ = state.apply(entry);
          });
      return true;
    } catch (IOException
        | MalformedBytesException
        | IllegalArgumentException
        | UnreadableValueException
        | UncheckedIOException e) {
      LOG.debug("the log before the newest snapshot cannot be applied", e);
      return false;
    }
  }

  /** Replaces the state. No older snapshot can replace the state any more if this fails. */
  private void load(SnapshotFolder.Stored newest) throws IOException {
    try {
      var _ = snapshots.install(newest, state);
    } catch (MalformedBytesException e) {
      throw new IOException(
          snapshots.describe(newest) + " has right checksums, but cannot be loaded", e);
    }
  }
}
