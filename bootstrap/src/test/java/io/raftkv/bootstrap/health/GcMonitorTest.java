package io.raftkv.bootstrap.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class GcMonitorTest {
  private long stopped = 5_000; // before the monitor began
  private long now;
  private long content;
  private final GcMonitor monitor = new GcMonitor(() -> stopped, () -> content, 5_800L << 20, now);

  private boolean minute(long stoppedMillis) {
    stopped += stoppedMillis;
    now += Duration.ofMinutes(1).toNanos();
    return monitor.check(now);
  }

  @Test
  void aHeapIsShortWhileCollectionsTakeMuchOfTheTime() {
    assertFalse(minute(0));
    assertFalse(minute(3_000), "a busy server collects, too");
    assertTrue(minute(50_000));
    assertTrue(minute(6_000));
    assertFalse(minute(100));
  }

  @Test
  void onlyAHeapWithMuchContentIsCalledTooSmall() {
    content = 15L << 20;
    assertEquals(
        "the heap has room (15 of 5800 MB are in use): give the server more processor time",
        monitor.cause());
    content = 5_000L << 20;
    assertTrue(monitor.cause().startsWith("the heap of 5800 MB is too small"), monitor.cause());
  }

  @Test
  void readsTheCollectorsOfThisProcess() {
    assertFalse(GcMonitor.ofThisProcess().check(System.nanoTime() + Duration.ofHours(1).toNanos()));
  }
}
