package io.raftkv.client;

import java.time.Duration;

/** The conversion of times to live for the protocol. */
final class TimesToLive {
  private static final int NANOS_PER_MILLI = 1_000_000;

  private static final Duration LEASE_LEAST = Duration.ofSeconds(1);
  private static final Duration LEASE_MOST = Duration.ofDays(365);

  private TimesToLive() {}

  /** Returns the time to live that a server gives to a lease for which this time was requested. */
  static Duration ofLease(long millis) {
    return Duration.ofMillis(
        Math.min(LEASE_MOST.toMillis(), Math.max(LEASE_LEAST.toMillis(), millis)));
  }

  /**
   * Returns the time in whole milliseconds, rounded up, so that no key expires too early.
   *
   * @throws IllegalArgumentException if the time is not positive, or has too many milliseconds for
   *     a long
   */
  static long millis(Duration timeToLive) {
    if (timeToLive.isNegative() || timeToLive.isZero()) {
      throw new IllegalArgumentException("timeToLive: it is positive, not " + timeToLive);
    }
    try {
      return timeToLive.plusNanos(NANOS_PER_MILLI - 1).toMillis();
    } catch (ArithmeticException tooLong) {
      throw new IllegalArgumentException(
          "timeToLive: it is too long for a number of milliseconds: " + timeToLive, tooLong);
    }
  }
}
