package io.raftkv.client;

import java.time.Duration;

/**
 * The rules for retrying a call, always within its deadline. Immutable: the methods that change a
 * setting return a copy.
 *
 * <p>If an endpoint fails, the client asks another one at once. When it has asked all of them, it
 * waits for a random time. The upper bound of the wait doubles each time (full jitter). If a server
 * asks for a pause, the wait is at least that long.
 */
public final class RetryPolicy {
  /**
   * The default: 30 attempts of up to 3 s each, with waits of up to 50 ms at first and 2 s at last.
   */
  public static final RetryPolicy DEFAULT =
      new RetryPolicy(30, Duration.ofMillis(50), Duration.ofSeconds(2), Duration.ofSeconds(3));

  /**
   * A policy without retries. If a write gets no answer, it stays unknown whether it was applied.
   */
  public static final RetryPolicy NONE = DEFAULT.maxAttempts(1);

  private final int maxAttempts;
  private final Duration initialBackoff;
  private final Duration maxBackoff;
  private final Duration attemptTimeout;

  private RetryPolicy(
      int maxAttempts, Duration initialBackoff, Duration maxBackoff, Duration attemptTimeout) {
    this.maxAttempts = maxAttempts;
    this.initialBackoff = initialBackoff;
    this.maxBackoff = maxBackoff;
    this.attemptTimeout = attemptTimeout;
  }

  /**
   * Returns a copy that sends a call at most this many times, the first time included; at least 1.
   */
  public RetryPolicy maxAttempts(int attempts) {
    return new RetryPolicy(attempts, initialBackoff, maxBackoff, attemptTimeout);
  }

  /** Returns a copy with these upper bounds for the first wait and for the longest wait. */
  public RetryPolicy backoff(Duration first, Duration longest) {
    return new RetryPolicy(maxAttempts, first, longest, attemptTimeout);
  }

  /**
   * Returns a copy that gives an endpoint this long to answer before the client asks another one.
   * Changes of the cluster, and calls without retries, wait for their whole deadline instead.
   */
  public RetryPolicy attemptTimeout(Duration timeout) {
    return new RetryPolicy(maxAttempts, initialBackoff, maxBackoff, timeout);
  }

  /** Returns the largest number of times that a call is sent. */
  public int maxAttempts() {
    return maxAttempts;
  }

  /** Returns the upper bound of the first wait. */
  public Duration initialBackoff() {
    return initialBackoff;
  }

  /** Returns the upper bound of the longest wait. */
  public Duration maxBackoff() {
    return maxBackoff;
  }

  /** Returns how long an endpoint may take to answer. */
  public Duration attemptTimeout() {
    return attemptTimeout;
  }
}
