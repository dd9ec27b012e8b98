package io.raftkv.client;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The waits between rounds of attempts: random times with an upper bound that doubles (full
 * jitter).
 */
final class Backoff {
  private final long firstNanos;
  private final long longestNanos;
  private long boundNanos;

  Backoff(RetryPolicy policy) {
    this.firstNanos = policy.initialBackoff().toNanos();
    this.longestNanos = policy.maxBackoff().toNanos();
    this.boundNanos = firstNanos;
  }

  /**
   * Returns the next wait, which is positive.
   *
   * @param least the shortest wait that the server asks for; null if it does not ask
   */
  Duration next(@Nullable Duration least) {
    long jittered = 1 + ThreadLocalRandom.current().nextLong(boundNanos);
    boundNanos = Math.min(longestNanos, boundNanos * 2);
    return Duration.ofNanos(least == null ? jittered : least.toNanos() + jittered);
  }

  /** Starts again with the first bound, after a success. */
  void reset() {
    boundNanos = firstNanos;
  }
}
