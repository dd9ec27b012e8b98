package io.raftkv.application.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class StallTimerTest {
  private final StallTimer standstill = new StallTimer(Duration.ofSeconds(1));
  private long now = Long.MAX_VALUE - 1_000_000_000; // System.nanoTime() may wrap around

  private Duration look(boolean due, long position, long afterMillis) {
    now += Duration.ofMillis(afterMillis).toNanos();
    return standstill.look(due, position, now);
  }

  @Test
  void progressAndIdlenessAreNoStall() {
    assertEquals(Duration.ZERO, look(true, 1, 500));
    assertEquals(Duration.ZERO, look(true, 2, 500));
    assertEquals(Duration.ZERO, look(false, 2, 500));
    assertEquals(Duration.ZERO, look(false, 2, 500));
    assertEquals(Duration.ZERO, look(true, 2, 500), "progress is due only from this moment on");
  }

  @Test
  void theTimeGrowsUntilTheNextProgress() {
    look(true, 7, 500);
    assertEquals(Duration.ofMillis(500), look(true, 7, 500));
    assertEquals(Duration.ofMillis(1_200), look(true, 7, 700));
    assertEquals(Duration.ZERO, look(true, 8, 500));
    assertEquals(Duration.ofMillis(500), look(true, 8, 500));
  }

  @Test
  void aPauseOfTheProcessCountsOnlyAsOneSecond() {
    look(true, 7, 500);
    assertEquals(Duration.ofSeconds(1), look(true, 7, 3_600_000));
  }
}
