package io.raftkv.application.health;

import java.time.Duration;

/**
 * Measures how long some work has made no progress although it should. One thread checks it
 * regularly. A gap between two checks, because the process was stopped or the machine busy, counts
 * as one step at most: nothing could progress then.
 */
final class StallTimer {
  private final long stepNanos;
  private long position;
  private long checkedNanos;
  private long stillNanos;
  private boolean begun;

  /** Creates a timer. The step is the most time that counts between two checks. */
  StallTimer(Duration step) {
    stepNanos = step.toNanos();
  }

  /**
   * Checks the progress.
   *
   * @param due whether there should be progress at all
   * @param now the position that the work has reached
   * @return how long the position has been the same although there should be progress
   */
  Duration check(boolean due, long now, long nanoTime) {
    if (due && begun && now == position) {
      stillNanos += Math.clamp(nanoTime - checkedNanos, 0, stepNanos);
    } else {
      stillNanos = 0;
    }
    begun = due;
    position = now;
    checkedNanos = nanoTime;
    return Duration.ofNanos(stillNanos);
  }
}
