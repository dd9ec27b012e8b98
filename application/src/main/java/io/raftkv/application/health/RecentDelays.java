package io.raftkv.application.health;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** The delays of the last checks in which a node had writes, in milliseconds. For one thread. */
final class RecentDelays {
  /** The number of checks in a row that make a delay lasting. */
  static final int CHECKS = 5;

  /** The age at which a delay says nothing about the present. */
  static final Duration AGE_MAX = Duration.ofMinutes(1);

  private final Deque<Check> checks = new ArrayDeque<>();

  private record Check(long millis, long atNanos) {}

  void add(long millis, long nanoTime) {
    checks.add(new Check(millis, nanoTime));
    if (checks.size() > CHECKS) {
      checks.remove();
    }
  }

  /** Forgets the checks that are too old. */
  void expire(long nanoTime) {
    checks.removeIf(check -> nanoTime - check.atNanos() > AGE_MAX.toNanos());
  }

  /** Returns the delay that all checks have reached; 0 if there are too few. */
  long lasting() {
    return checks.size() < CHECKS ? 0 : checks.stream().mapToLong(Check::millis).min().orElse(0);
  }

  /**
   * Returns the median or the latest delay, whichever is longer; -1 if there is none. It rises at
   * once, so that nodes which become slow together never look fast to each other.
   */
  long usual() {
    if (checks.isEmpty()) {
      return -1;
    }
    long[] sorted = checks.stream().mapToLong(Check::millis).sorted().toArray();
    return Math.max(sorted[sorted.length / 2], checks.getLast().millis());
  }
}
