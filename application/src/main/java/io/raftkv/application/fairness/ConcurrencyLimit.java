package io.raftkv.application.fairness;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * The cost of the requests that may be under way at once. Beyond the limit, they would wait in the
 * log or on an event loop, where no other client can pass them. The limit grows while that adds
 * little delay, so distant peers and slow disks are kept busy. Not thread-safe.
 */
final class ConcurrencyLimit {
  private static final long DELAY_NANOS = Duration.ofMillis(10).toNanos();

  private final long least;
  private final long most;
  private final BooleanSupplier isBusy;
  private long limit;
  private long round;
  private long roundNanos;
  private long roundRequests;
  private long roundCost;
  private long lightNanos; // the usual time of a request under a light load
  private long quickestNanos = Long.MAX_VALUE; // no flood raises it, so it shows the distance

  /**
   * Creates a limit at its least value.
   *
   * @param isBusy whether the node is short of CPU time, so that more at once would gain little
   */
  ConcurrencyLimit(long least, long most, BooleanSupplier isBusy) {
    this.least = least;
    this.most = Math.max(least, most);
    this.isBusy = isBusy;
    limit = least;
  }

  long least() {
    return least;
  }

  long now() {
    return limit;
  }

  /** Returns the number of the current limit. Only requests that began under it can judge it. */
  long round() {
    return round;
  }

  /**
   * Learns from a request that has ended. A round lasts for a whole limit of work, because the
   * first request to end is the quickest.
   *
   * @param wasLight whether less than the least limit was under way at its start
   * @param isWanted whether requests wait for room
   */
  void observe(long nanos, long cost, long startRound, boolean wasLight, boolean isWanted) {
    quickestNanos = Math.min(quickestNanos, nanos);
    if (wasLight && !isWanted) {
      quickestNanos += (nanos - quickestNanos) / 8;
      learnLight(nanos);
    }
    if (startRound != round || (limit == least && !isWanted)) {
      return;
    }
    roundNanos += nanos;
    roundRequests++;
    roundCost += cost;
    if (roundCost >= limit) {
      adjust(roundNanos / roundRequests, isWanted);
      round++;
      roundNanos = 0;
      roundRequests = 0;
      roundCost = 0;
    }
  }

  private void adjust(long nanos, boolean isWanted) {
    if (limit == least) { // only once a round, since a shortage of CPU time is noticed late
      learnLight(nanos);
    }
    long allowed =
        isBusy.getAsBoolean()
            ? Math.max(DELAY_NANOS, 2 * quickestNanos)
            : DELAY_NANOS + 2 * lightNanos;
    if (nanos > allowed) {
      limit = Math.max(least, nanos > 2 * allowed ? limit / 2 : limit / 4 * 3);
    } else if (isWanted) {
      limit = Math.min(most, nanos < allowed / 2 ? limit * 2 : limit / 2 * 3);
    }
  }

  private void learnLight(long nanos) {
    lightNanos += lightNanos == 0 ? nanos : (nanos - lightNanos) / (nanos < lightNanos ? 2 : 8);
  }
}
