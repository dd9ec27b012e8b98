package io.raftkv.bootstrap.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.application.health.SlowNodeRule.Delays;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DelayMeterTest {
  private static final long MILLISECOND = 1_000_000;

  private final DiskLatency disk = new DiskLatency();
  private final List<Timer> timers = new ArrayList<>();
  private long now;
  private final DelayMeter meter =
      new DelayMeter(
          disk, () -> now, (delay, task) -> timers.add(new Timer(now + delay.toNanos(), task)));

  private record Timer(long dueNanos, Runnable task) {}

  private void sync(long millis) {
    disk.writing();
    disk.synced(millis * MILLISECOND);
    disk.written();
  }

  @Test
  void anIdleNodeSetsNoTimers() {
    assertNull(meter.poll());
    assertEquals(List.of(), timers);
  }

  @Test
  void syncsAndLateTimersAreMeasured() {
    sync(100);
    sync(300);
    assertEquals(new Delays(200, 0), meter.poll());

    for (Timer timer : timers) {
      now = timer.dueNanos() + 45 * MILLISECOND;
      timer.task().run();
    }
    sync(2);
    assertEquals(new Delays(2, 90), meter.poll());
  }

  @Test
  void aSyncCountsBeforeItEnds() {
    disk.writing();
    assertNull(meter.poll());
    now += 500 * MILLISECOND;
    assertEquals(new Delays(500, 0), meter.poll());
    now += 500 * MILLISECOND;
    assertEquals(new Delays(1_000, 0), meter.poll());
  }
}
