package io.raftkv.bootstrap.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the sizer against a model of G1, in megabytes. */
final class G1SizerTest {
  private static final int MARKING_PERCENT = 75;

  private final G1Sizer sizer = new G1Sizer(MARKING_PERCENT, 96 << 20);
  private long heap = 96;
  private long markings;
  private long growthPerTick;

  private void run(int ticks, long live, long garbagePerTick) {
    long used = live;
    for (int i = 0; i < ticks; i++) {
      int free = sizer.freePercent(used << 20, heap << 20, 2 * markings);
      used += garbagePerTick;
      heap += growthPerTick;
      if (sizer.isTrimming() || sizer.isMarkingDue() || 100 * used > MARKING_PERCENT * heap) {
        markings++;
        heap = Math.max(sizer.mayShrink() ? 0 : heap, 100 * used / (100 - free));
        used = live;
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {120, 6_000})
  void theHeapFollowsTheLiveData(long live) {
    run(1_000, live, live / 60);
    assertEquals(1.7, (double) heap / live, 0.1);
    assertTrue(markings <= 65, markings + " markings");
  }

  @Test
  void aQuietServerTrimsItsHeapOnce() {
    run(100, 140, 200);
    long before = markings;

    run(1_000, 140, 0);

    assertEquals(200, heap);
    assertEquals(before + 2, markings);
  }

  @Test
  void anIdleServerMarksOnlyAfterTenMinutes() {
    run(100, 140, 200);
    run(500, 140, 0);
    assertEquals(0, sizer.idleMillis(0));
    run(200, 140, 0);
    assertEquals(2_000, sizer.idleMillis(0));
    assertEquals(30_000, sizer.idleMillis(30_000), "the user's interval");
  }

  @Test
  void aBurstGetsRoomAndGivesItBack() {
    run(100, 120, 200);
    assertTrue(markings <= 40, markings + " markings");
    assertTrue(heap < 2_000, heap + " MB");

    run(2_000, 120, 2);
    assertEquals(200, (double) heap, 10);
  }

  @Test
  void aSmallStoreStillCollectsMuchGarbageForEachMarking() {
    run(1_000, 50, 2);
    assertTrue(markings <= 65, markings + " markings");
  }

  @Test
  void frequentMarkingsDoNotShrinkTheHeap() {
    heap = 400;
    run(100, 120, 70);
    assertEquals(400, heap);
  }

  @Test
  void regionsThatG1AddsDoNotPostponeTheMarking() {
    growthPerTick = 8;
    run(1_000, 120, 6);
    assertTrue(heap < 300, heap + " MB");
  }
}
