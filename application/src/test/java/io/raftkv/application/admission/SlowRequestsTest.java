package io.raftkv.application.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SlowRequestsTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final AtomicLong nanos = new AtomicLong(-5);
  private final SlowRequests slow = new SlowRequests(Duration.ofSeconds(1), nanos::get);

  @Test
  void ignoresFastRequests() {
    assertEquals(SlowRequests.SILENT, slow.leftOut(SECOND - 1));
    assertEquals(0, slow.leftOut(SECOND));
    assertEquals(SlowRequests.SILENT, SlowRequests.NONE.leftOut(Duration.ofDays(99).toNanos()));
  }

  @Test
  void allowsTwentyLinesAMinuteAndCountsTheRest() {
    for (int i = 0; i < 20; i++) {
      assertEquals(0, slow.leftOut(SECOND));
    }
    for (int i = 0; i < 7; i++) {
      assertEquals(SlowRequests.SILENT, slow.leftOut(2 * SECOND));
    }
    nanos.addAndGet(59 * SECOND);
    assertEquals(SlowRequests.SILENT, slow.leftOut(SECOND));
    nanos.addAndGet(SECOND);
    assertEquals(8, slow.leftOut(SECOND));
    assertEquals(0, slow.leftOut(SECOND));
  }
}
