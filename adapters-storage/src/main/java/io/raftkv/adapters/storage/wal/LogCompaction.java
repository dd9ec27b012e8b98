package io.raftkv.adapters.storage.wal;

import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.IncrementalDelete;
import io.raftkv.adapters.storage.snapshot.Snapshotter;
import java.io.IOException;

/** Removes segments from the front of the log once snapshots hold their entries. For one thread. */
final class LogCompaction implements Snapshotter.CompactableLog {
  /** The name of a segment that is being removed. */
  static final String BEING_REMOVED = "removed.tmp";

  private final Folder log;
  private final SegmentSet segments;
  private final WalOptions options;
  private final WalObserver observer;

  LogCompaction(Folder log, SegmentSet segments, WalOptions options, WalObserver observer) {
    this.log = log;
    this.segments = segments;
    this.options = options;
    this.observer = observer;
  }

  /**
   * Removes the segments whose entries the older kept snapshot holds, except for the margin.
   *
   * @throws IOException if a segment could not be removed; nothing is lost, and the next call tries
   *     again
   */
  @Override
  public void compact(long oldestSnapshotIndex) throws IOException {
    if (!options.compaction()) {
      return;
    }
    long began = System.nanoTime();
    long dropped = 0;
    for (SegmentSet.Extent unneeded :
        segments.upTo(oldestSnapshotIndex - options.compactionMargin())) {
      log.rename(unneeded.file().name(), BEING_REMOVED);
      IncrementalDelete.remove(log, BEING_REMOVED);
      segments.removed(unneeded.file());
      dropped += unneeded.entries();
    }
    if (dropped > 0) {
      log.sync();
      observer.compacted(dropped, System.nanoTime() - began);
    }
  }
}
