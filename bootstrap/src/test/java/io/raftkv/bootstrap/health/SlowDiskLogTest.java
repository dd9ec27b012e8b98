package io.raftkv.bootstrap.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.health.DiskLatency.Recent;
import io.raftkv.bootstrap.health.SlowDiskLog.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SlowDiskLogTest {
  private static final Duration THRESHOLD = Duration.ofMillis(180);

  private final SlowDiskLog disk = new SlowDiskLog(THRESHOLD);
  private final DiskLatency latency = new DiskLatency();
  private long now;

  /** Simulates a minute with syncs of these durations, and returns the event to log. */
  private Event minute(List<Integer> millis) {
    for (int took : millis) {
      latency.writing();
      latency.synced(Duration.ofMillis(took).toNanos());
      latency.written();
    }
    now += Duration.ofMinutes(1).toNanos();
    return disk.evaluate(latency.recent(THRESHOLD), now);
  }

  private static List<Integer> syncs(int fast, int slow) {
    List<Integer> syncs = new ArrayList<>(Collections.nCopies(fast, 2));
    syncs.addAll(Collections.nCopies(slow, 400));
    return syncs;
  }

  @Test
  void aFewSlowSyncsAreNotReported() {
    assertEquals(Event.NONE, minute(List.of()));
    assertEquals(Event.NONE, minute(syncs(0, 1)), "a single write");
    assertEquals(Event.NONE, minute(syncs(20, 2)));
    assertEquals(Event.NONE, minute(syncs(1_000, 5)), "one sync in two hundred");
  }

  @Test
  void aSlowDiskIsReportedEveryTenMinutesAndItsEndOnce() {
    List<Event> news = new ArrayList<>();
    for (int i = 0; i < 21; i++) {
      news.add(minute(syncs(50, 50)));
    }
    for (int i = 0; i < news.size(); i++) {
      assertEquals(i % 10 == 0 ? Event.SLOW : Event.NONE, news.get(i), "minute " + i);
    }
    assertEquals(Event.NONE, minute(List.of()), "without writes the speed is unknown");
    assertEquals(Event.OVER, minute(syncs(5, 0)));
    assertEquals(Event.NONE, minute(syncs(5, 0)));
    assertEquals(Event.NONE, minute(syncs(50, 50)), "the last report is less than ten minutes old");
  }

  @Test
  void theLatencyCoversTheSyncsSinceTheLastCall() {
    latency.synced(Duration.ofMillis(10).toNanos());
    latency.synced(Duration.ofMillis(500).toNanos());
    Recent recent = latency.recent(THRESHOLD);
    assertEquals(2, recent.count());
    assertEquals(1, recent.slow());
    assertTrue(Math.abs(recent.p99().toMillis() - 500) <= 10, recent::toString);
    assertEquals(new Recent(0, 0, Duration.ZERO), latency.recent(THRESHOLD));
  }

  @Test
  void aWriteIsUnderWayUntilItHasEnded() {
    assertFalse(latency.isWriting());
    latency.writing();
    assertTrue(latency.isWriting());
    assertEquals(0, latency.writes());
    latency.written();
    assertFalse(latency.isWriting());
    assertEquals(1, latency.writes());
  }
}
