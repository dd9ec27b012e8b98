package io.raftkv.application.load;

import io.raftkv.application.port.GrowthObserver;
import io.raftkv.application.port.log.SyncObserver;
import java.util.function.LongSupplier;

/**
 * The clocks of how long a node's logs have used the disk, and have applied entries. Time in which
 * both happen counts as applying. Thread-safe.
 */
public final class LogActivity {
  private final LongSupplier nanoTime;
  private volatile Reading last = new Reading(0, 0, 0, 0, 0);

  /** The clocks at a moment, and the number of threads that make each of them run. */
  record Reading(long nanos, long disk, long apply, int writers, int appliers) {
    Reading at(long now, int moreWriters, int moreAppliers) {
      return new Reading(
          now,
          writers > 0 && appliers == 0 ? disk + now - nanos : disk,
          appliers > 0 ? apply + now - nanos : apply,
          writers + moreWriters,
          appliers + moreAppliers);
    }
  }

  public LogActivity(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  Reading read() {
    return last.at(nanoTime.getAsLong(), 0, 0);
  }

  private synchronized void change(int writers, int appliers) {
    last = last.at(nanoTime.getAsLong(), writers, appliers);
  }

  /** Returns an observer of the disk that also notifies the given one. */
  public SyncObserver syncs(SyncObserver next) {
    return new SyncObserver() {
      @Override
      public void writing() {
        change(1, 0);
        next.writing();
      }

      @Override
      public void synced(long nanos) {
        next.synced(nanos);
      }

      @Override
      public void written() {
        change(-1, 0);
        next.written();
      }
    };
  }

  /** Returns an observer of entries that also notifies the given one. */
  public GrowthObserver entries(GrowthObserver next) {
    return new GrowthObserver() {
      @Override
      public void loading(int bytes) {
        next.loading(bytes);
      }

      @Override
      public void applying() {
        next.applying();
        change(0, 1);
      }

      @Override
      public void applied() {
        change(0, -1);
        next.applied();
      }
    };
  }
}
