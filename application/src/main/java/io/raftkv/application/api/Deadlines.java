package io.raftkv.application.api;

import io.raftkv.domain.command.ClockCorrection;
import io.raftkv.domain.command.Command;
import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/** Converts between times to live and deadlines, by this node's clock. Thread-safe. */
public final class Deadlines {
  private final InstantSource clock;
  private final InstantSource clusterClock;

  public Deadlines(InstantSource clock) {
    this(clock, clock);
  }

  /** Creates the deadlines of a node whose clock may be far from the cluster's. */
  public Deadlines(InstantSource clock, InstantSource clusterClock) {
    this.clock = clock;
    this.clusterClock = clusterClock;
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

  /** Returns whether the deadline of a stored key is over, by the cluster's clock. */
  public boolean isOver(long deadlineMillis) {
    return deadlineMillis != Command.NO_DEADLINE && deadlineMillis <= clusterClock.millis();
  }

  /** Returns a change that has a stored deadline in this node's time, which the leader expects. */
  public Command.Change toLocal(Command.Change change) {
    return ClockCorrection.between(clusterClock.millis(), clock.millis()).correct(change);
  }
}
