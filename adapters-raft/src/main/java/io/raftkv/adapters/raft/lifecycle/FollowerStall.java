package io.raftkv.adapters.raft.lifecycle;

import java.time.Duration;

/**
 * Detects a follower that applies nothing although its leader commits more. The time before its
 * replica was opened does not count: to read a large snapshot may take minutes. Thread-safe.
 */
final class FollowerStall {
  /** The longest time that a follower may stand still. */
  static final Duration MAX = Duration.ofSeconds(15);

  private long index; // guarded by this
  private long sinceNanos; // guarded by this

  /** Begins the measurement anew: a replica was opened, or cannot go on for a known reason. */
  synchronized void begin(long nanoTime) {
    sinceNanos = nanoTime;
  }

  /**
   * Returns whether the follower has stood still for too long.
   *
   * @param behind whether the leader has committed more than this follower has applied
   * @param applied the last entry that the follower has applied
   */
  synchronized boolean check(boolean behind, long applied, long nanoTime) {
    if (!behind || applied != index) {
      index = applied;
      sinceNanos = nanoTime;
    }
    return nanoTime - sinceNanos > MAX.toNanos();
  }
}
