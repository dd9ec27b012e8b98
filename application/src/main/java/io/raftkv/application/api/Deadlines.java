package io.raftkv.application.api;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Converts between times to live and deadlines, by the store's time. Thread-safe. */
public final class Deadlines {
  /** The longest time to live of a key, about 292 years. No longer one can be printed as text. */
  public static final Duration TIME_TO_LIVE_MAX = Duration.ofMillis(Long.MAX_VALUE / 1_000_000);

  private final InstantSource clock;
  private final InstantSource clusterClock;
  private final BooleanSupplier isKnown;

  public Deadlines(InstantSource clock) {
    this(clock, clock, () -> true);
  }

  /** Creates the deadlines of a node, which learns the store's time after its start. */
  public Deadlines(InstantSource clock, InstantSource clusterClock, BooleanSupplier isKnown) {
    this.isKnown = isKnown;
    this.clock = clock;
    this.clusterClock = clusterClock;
  }

  /** Returns the store's time, or empty while the node may still go by a wrong clock. */
  public Optional<Instant> now() {
    return isKnown.getAsBoolean()
        ? Optional.of(Instant.ofEpochMilli(clusterClock.millis()))
        : Optional.empty();
  }

  /**
   * Returns the deadline of a time to live that begins now, in milliseconds since the epoch.
   *
   * @param timeToLive a positive time until the key expires; null if it never expires. A time
   *     beyond {@link #TIME_TO_LIVE_MAX} counts as that
   */
  public long after(@Nullable Duration timeToLive) {
    if (timeToLive == null) {
      return Command.NO_DEADLINE;
    }
    Duration limited = timeToLive.compareTo(TIME_TO_LIVE_MAX) > 0 ? TIME_TO_LIVE_MAX : timeToLive;
    // Rounded up, so that a key never expires too early.
    return clock.millis() + Math.max(1, limited.plusNanos(999_999).toMillis());
  }

  /**
   * Returns how long a key with this deadline still lives, from 0 to {@link #TIME_TO_LIVE_MAX}.
   * Earlier versions have stored later deadlines.
   */
  public Duration remaining(long deadlineMillis) {
    return Duration.ofMillis(
        Math.clamp(deadlineMillis - clock.millis(), 0, TIME_TO_LIVE_MAX.toMillis()));
  }

  /** Returns whether a deadline is later than any that a put at some node could set now. */
  public boolean exceedsLimit(long deadlineMillis) {
    return deadlineMillis - clusterClock.millis()
        > TIME_TO_LIVE_MAX.toMillis() + CommandBatch.CLOCKS_APART_MILLIS;
  }

  /** Returns whether the deadline of a stored key is over, by the cluster's clock. */
  public boolean isOver(long deadlineMillis) {
    return deadlineMillis != Command.NO_DEADLINE && deadlineMillis <= clusterClock.millis();
  }
}
