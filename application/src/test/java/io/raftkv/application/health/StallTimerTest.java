package io.raftkv.application.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class StallTimerTest {
  private final StallTimer timer = new StallTimer(Duration.ofSeconds(1));
  private long now = Long.MAX_VALUE - 1_000_000_000; // System.nanoTime() may wrap around

  private Duration check(boolean due, long position, long afterMillis) {
    now += Duration.ofMillis(afterMillis).toNanos();
    return timer.check(due, position, now);
  }

  @Test
  void progressAndIdlenessAreNoStall() {
    assertEquals(Duration.ZERO, check(true, 1, 500));
    assertEquals(Duration.ZERO, check(true, 2, 500));
    assertEquals(Duration.ZERO, check(false, 2, 500));
    assertEquals(Duration.ZERO, check(false, 2, 500));
    assertEquals(Duration.ZERO, check(true, 2, 500), "progress is due only from this moment on");
  }

  @Test
  void theTimeGrowsUntilTheNextProgress() {
    check(true, 7, 500);
    assertEquals(Duration.ofMillis(500), check(true, 7, 500));
    assertEquals(Duration.ofMillis(1_200), check(true, 7, 700));
    assertEquals(Duration.ZERO, check(true, 8, 500));
    assertEquals(Duration.ofMillis(500), check(true, 8, 500));
  }

  @Test
  void aPauseOfTheProcessCountsOnlyAsOneSecond() {
    check(true, 7, 500);
    assertEquals(Duration.ofSeconds(1), check(true, 7, 3_600_000));
  }
}
