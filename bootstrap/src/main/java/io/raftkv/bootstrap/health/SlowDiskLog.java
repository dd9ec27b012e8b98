package io.raftkv.bootstrap.health;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to log that the disk is slow, and when that it has recovered. A few slow syncs are
 * not reported, and a disk that stays slow is reported every ten minutes. For one thread, period by
 * period.
 */
final class SlowDiskLog {
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(10);

  /** The number of slow syncs that are reported; fewer may be chance. */
  private static final int SLOW_MIN = 3;

  private final Duration threshold;
  private @Nullable Long loggedNanos;
  private boolean open;

  /** The message to log after a period. */
  enum Event {
    NONE,
    /** One of a hundred syncs took longer than it should. */
    SLOW,
    /** The disk that was reported as slow is fast again. */
    OVER
  }

  /** Creates an instance. At most one of 100 syncs should take longer than the threshold. */
  SlowDiskLog(Duration threshold) {
    this.threshold = threshold;
  }

  /** Returns what to log about the syncs of the last period. */
  Event evaluate(DiskLatency.Recent recent, long nanoTime) {
    if (recent.slow() >= SLOW_MIN && recent.p99().compareTo(threshold) > 0) {
      if (loggedNanos != null && nanoTime - loggedNanos < LOG_INTERVAL.toNanos()) {
        return Event.NONE;
      }
      loggedNanos = nanoTime;
      open = true;
      return Event.SLOW;
    }
    boolean over = open && recent.count() > 0 && recent.slow() == 0;
    open &= !over;
    return over ? Event.OVER : Event.NONE;
  }
}
