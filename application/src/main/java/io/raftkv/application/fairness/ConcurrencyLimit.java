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
  private long lightNanos; // the usual time of a request under a light load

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
   * Learns from a request that has ended.
   *
   * @param wasLight whether less than the least limit was under way at its start
   * @param isWanted whether requests wait for room
   */
  void observe(long nanos, long startRound, boolean wasLight, boolean isWanted) {
    if (wasLight) {
      lightNanos += (nanos - lightNanos) / (nanos < lightNanos ? 2 : 8);
    }
    if (startRound != round || (limit == least && !isWanted)) {
      return;
    }
    round++;
    if (nanos > DELAY_NANOS && (nanos > DELAY_NANOS + 2 * lightNanos || isBusy.getAsBoolean())) {
      limit = Math.max(least, limit / 4 * 3);
    } else if (isWanted) {
      limit = Math.min(most, limit / 2 * 3);
    }
  }
}
