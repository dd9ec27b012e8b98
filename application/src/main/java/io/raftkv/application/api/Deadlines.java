package io.raftkv.application.api;

import io.raftkv.domain.command.Command;
import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/** Converts between times to live and deadlines, by this node's clock. Thread-safe. */
public final class Deadlines {
  private final InstantSource clock;

  public Deadlines(InstantSource clock) {
    this.clock = clock;
  }

  /**
   * Returns the deadline of a time to live that begins now, in milliseconds since the epoch.
   *
   * @param timeToLive a positive time until the key expires; null if it never expires
   */
  public long after(@Nullable Duration timeToLive) {
    if (timeToLive == null) {
      return Command.NO_DEADLINE;
    }
    try {
      // Rounded up, so that a key never expires too early.
      return Math.addExact(clock.millis(), Math.max(1, timeToLive.plusNanos(999_999).toMillis()));
    } catch (ArithmeticException e) {
      return Long.MAX_VALUE;
    }
  }

  /** Returns how long a key with this deadline still lives; never negative. */
  public Duration remaining(long deadlineMillis) {
    return Duration.ofMillis(Math.max(0, deadlineMillis - clock.millis()));
  }
}
