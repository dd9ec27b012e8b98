package io.raftkv.bootstrap.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.config.StoreBudget.Mode;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StoreBudgetTest {
  private static final long MIB = 1L << 20;
  private static final long GIB = 1L << 30;

  private static StoreBudget budget(boolean isNew, boolean hadValues, long room, String... flags) {
    Configuration configuration =
        assertInstanceOf(ConfigOutcome.Run.class, ConfigSource.load(flags, Map.of(), false, "1"))
            .configuration();
    return StoreBudget.of(
        configuration, HeapBudget.of(4 * GIB, 0, configuration), isNew, hadValues, room);
  }

  @Test
  void theFolderDecidesByDefault() {
    assertEquals(Mode.DISK_BY_DEFAULT, budget(true, false, GIB).mode());
    assertEquals(Mode.DISK_BY_DEFAULT, budget(false, true, GIB).mode());
    assertEquals(
        new StoreBudget(Mode.HEAP_BY_FOLDER, 2032 * MIB, 2032 * MIB, 0, 64 * MIB),
        budget(false, false, 100 * GIB));
  }

  @Test
  void givenDiskQuotaCountsInEveryFolder() {
    assertFalse(budget(false, true, GIB, "--storage.disk-quota-bytes=0").isOnDisk());
    assertEquals(
        new StoreBudget(Mode.DISK_BY_SETTING, 7, 2032 * MIB, 7, 3),
        budget(false, false, GIB, "--storage.disk-quota-bytes=7"));
  }

  @Test
  void givenHeapQuotaKeepsValuesInTheHeapUnlessTheyWereOnDisk() {
    assertEquals(7, budget(true, false, GIB, "--storage.quota-bytes=7").quotaBytes());
    assertTrue(budget(false, true, GIB, "--storage.quota-bytes=7").isOnDisk());
    assertTrue(budget(true, false, GIB, "--storage.quota-bytes=0").isOnDisk());
  }

  @Test
  void theAutomaticQuotaIsAQuarterOfTheRoomWithinLimits() {
    assertEquals(10 * GIB, budget(true, false, 40 * GIB).quotaBytes());
    assertEquals(20 * GIB, budget(true, false, 900 * GIB).quotaBytes());
    assertEquals(2032 * MIB, budget(true, false, GIB).quotaBytes());
  }

  @Test
  void historyTakesAnEighthOfEvenASmallDisk() {
    for (long room : new long[] {0, 64 * MIB, GIB, 40 * GIB}) {
      StoreBudget budget = budget(true, false, room);
      assertEquals(room / 8.0, budget.historyDivisor() * (double) budget.historyBytes(), 1);
      assertTrue(budget.historyBytes() <= 64 * MIB);
    }
    assertEquals(MIB, budget(true, false, MIB, "--storage.history-bytes=" + MIB).historyBytes());
  }

  @Test
  void aNewMemberHasRoomForAStoreBeyondTheHeapQuota() {
    String[] flags = {
      "--storage.quota-bytes=7", "--raft.enabled", "--raft.join-addr=http://localhost:1"
    };
    StoreBudget budget = budget(true, false, 4 * GIB, flags);
    assertEquals(GIB, budget.quotaBytes());
    assertEquals(7, budget.heapQuotaBytes());
    assertFalse(budget(false, false, GIB, flags).isOnDisk());
  }

  @Test
  void historyTakesHalfOfEvenASmallQuota() {
    for (long quota : new long[] {20 * MIB, 40 * GIB}) {
      StoreBudget budget = budget(true, false, GIB, "--storage.disk-quota-bytes=" + quota);
      assertEquals(quota / 2.0, budget.historyDivisor() * (double) budget.historyBytes(), 1);
    }
  }
}
