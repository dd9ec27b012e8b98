package io.raftkv.adapters.raft.replica;

import io.raftkv.adapters.raft.log.FlushMark;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.application.port.log.SyncObserver;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.function.CheckedConsumer;

/**
 * Stores how far the log is on disk, after each flush and before the flush is reported to anybody.
 * Ratis calls {@link #flush} with the last entry just before it flushes, and its measurements show
 * when the flush is done. Both happen on the log's thread.
 */
final class FlushTracker implements StateMachine.DataApi, LogObserver, Closeable {
  private static final Logger LOG = LogManager.getLogger(FlushTracker.class);

  private final FlushMark mark;
  private final RaftStorageMetadataFile vote;
  private final SyncObserver observer;
  private long flushing = -1; // confined to the log's thread
  private volatile long truncatedTo = -1;
  private final AtomicLong truncationsAsked = new AtomicLong();
  private long truncationsBegun; // confined to the log's thread
  private volatile long truncationsDone;
  private volatile long truncationsBeforeSnapshot;
  private boolean failed; // confined to the log's thread
  private volatile boolean closed;

  /**
   * Creates a tracker.
   *
   * @param mark the file to write; closed with this tracker
   * @param vote holds the current term, which is the term of the newest entries
   * @param observer is notified of the syncs, too
   */
  FlushTracker(FlushMark mark, RaftStorageMetadataFile vote, SyncObserver observer) {
    this.mark = mark;
    this.vote = vote;
    this.observer = observer;
  }

  @Override
  public CompletableFuture<Void> flush(long logIndex) {
    flushing = logIndex;
    truncationsBegun = Math.max(truncationsBegun, truncationsBeforeSnapshot);
    truncationsDone = truncationsBegun; // the entries that replace the old ones are flushed next
    return CompletableFuture.completedFuture(null);
  }

  /** Notes the lowest end of a log that is about to be cut. The files are cut later. */
  @Override
  public CompletableFuture<Void> truncate(long logIndex) {
    truncatedTo = isTruncating() ? Math.min(truncatedTo, logIndex - 1) : logIndex - 1;
    truncationsAsked.incrementAndGet();
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void truncating() {
    truncationsBegun++;
    write(mark::lower, truncatedTo);
  }

  /** Notes that Ratis has installed a snapshot. It has dropped the truncations that were queued. */
  void snapshotInstalled() {
    truncationsBeforeSnapshot = truncationsAsked.get();
  }

  /**
   * Returns whether the files may still hold entries that were replaced in memory. Ratis's flush
   * index counts those entries until the files are cut, as if their replacements were on disk.
   */
  boolean isTruncating() {
    return truncationsDone < truncationsAsked.get();
  }

  @Override
  public void writing() {
    observer.writing();
  }

  @Override
  public void synced(long nanos) {
    write(mark::flushed, flushing);
    observer.synced(nanos);
  }

  @Override
  public void written() {
    observer.written();
  }

  private void write(CheckedConsumer<LogPosition, IOException> store, long index) {
    try {
      store.accept(new LogPosition(vote.getMetadata().getTerm(), index));
    } catch (IOException e) {
      if (!failed && !closed) { // if the disk is broken, the log reports it
        failed = true;
        LOG.warn(
            "the file that says how far the log is on disk cannot be written; check the disk", e);
      }
    }
  }

  @Override
  public void close() throws IOException {
    closed = true; // the log may still sync its last entries, which the mark may lack
    mark.close();
  }
}
