package io.raftkv.bootstrap.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class StoreBudgetTest {
  private static final long MIB = 1L << 20;
  private static final long GIB = 1L << 30;

  private static StoreBudget budget(long room, String... flags) {
    Configuration configuration =
        assertInstanceOf(ConfigOutcome.Run.class, ConfigSource.load(flags, Map.of(), false, "1"))
            .configuration();
    return StoreBudget.of(configuration, HeapBudget.of(4 * GIB, 0, configuration), room);
  }

  @Test
  void onlyADiskQuotaOfZeroKeepsValuesInTheHeap() {
    StoreBudget inHeap = budget(100 * GIB, "--storage.disk-quota-bytes=0");
    assertEquals(new StoreBudget(false, 2032 * MIB, 2032 * MIB, 0, 64 * MIB), inHeap);
    assertEquals(48 * MIB, inHeap.blockBytes());
    assertEquals(
        new StoreBudget(true, 7, 2032 * MIB, 7, 3), budget(GIB, "--storage.disk-quota-bytes=7"));
    assertTrue(budget(GIB).isOnDisk());
  }

  @Test
  void aHeapQuotaLimitsOnlyTheHeap() {
    assertEquals(
        new StoreBudget(true, GIB, 7, GIB, 64 * MIB), budget(4 * GIB, "--storage.quota-bytes=7"));
  }

  @Test
  void theAutomaticQuotaIsAQuarterOfTheRoomWithinLimits() {
    assertEquals(10 * GIB, budget(40 * GIB).quotaBytes());
    assertEquals(20 * GIB, budget(900 * GIB).quotaBytes());
    assertEquals(2032 * MIB, budget(GIB).quotaBytes());
  }

  @Test
  void historyTakesAnEighthOfEvenASmallDisk() {
    for (long room : new long[] {0, 64 * MIB, GIB, 40 * GIB}) {
      StoreBudget budget = budget(room);
      assertEquals(room / 8.0, budget.historyDivisor() * (double) budget.historyBytes(), 1);
      assertTrue(budget.historyBytes() <= 64 * MIB);
    }
    assertEquals(MIB, budget(MIB, "--storage.history-bytes=" + MIB).historyBytes());
  }

  @Test
  void historyTakesHalfOfEvenASmallQuota() {
    for (long quota : new long[] {20 * MIB, 40 * GIB}) {
      StoreBudget budget = budget(GIB, "--storage.disk-quota-bytes=" + quota);
      assertEquals(quota / 2.0, budget.historyDivisor() * (double) budget.historyBytes(), 1);
    }
  }
}
