package io.raftkv.bootstrap.health;

import io.raftkv.application.port.log.SyncObserver;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * The measured speed of the log's disk: whether a write is under way, and how long syncs take.
 * Thread-safe, but only one thread may call {@link #recent}.
 */
public final class DiskLatency implements SyncObserver {
  private static final int DIGITS = 2;

  private final AtomicLong begun = new AtomicLong();
  private final AtomicLong ended = new AtomicLong();
  private final AtomicLong newSyncs = new AtomicLong();
  private final AtomicLong newSyncNanos = new AtomicLong();
  private final Recorder syncs = new Recorder(DIGITS);

  public DiskLatency() {}

  /**
   * The syncs of one period.
   *
   * @param count the number of syncs
   * @param slow the number of syncs that took longer than the threshold
   * @param p99 the time within which 99 of 100 syncs ended
   */
  record Recent(long count, long slow, Duration p99) {}

  @Override
  public void writing() {
    begun.incrementAndGet();
  }

  @Override
  public void synced(long nanos) {
    syncs.recordValue(Math.max(0, nanos));
    newSyncNanos.addAndGet(Math.max(0, nanos));
    newSyncs.incrementAndGet();
  }

  @Override
  public void written() {
    ended.incrementAndGet();
  }

  /** Returns whether a write is under way. */
  public boolean isWriting() {
    long last = begun.get(); // first: later writes that end before the next read do not count
    return last > ended.get();
  }

  /** Returns the number of writes that have ended. */
  public long writes() {
    return ended.get();
  }

  /** Returns the mean time of the syncs since the last call; -1 if there were none. */
  long pollMeanSyncNanos() {
    long count = newSyncs.getAndSet(0);
    return count == 0 ? -1 : newSyncNanos.getAndSet(0) / count;
  }

  /** Returns the syncs since the last call, with the number that took longer than this. */
  Recent recent(Duration slow) {
    Histogram since = syncs.getIntervalHistogram();
    long count = since.getTotalCount();
    return count == 0
        ? new Recent(0, 0, Duration.ZERO)
        : new Recent(
            count,
            count - since.getCountBetweenValues(0, slow.toNanos()),
            Duration.ofNanos(since.getValueAtPercentile(99)));
  }
}
