package io.raftkv.bootstrap.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HeapBudgetTest {
  private static final long MIB = 1L << 20;

  private static Configuration configuration(String... flags) {
    return assertInstanceOf(ConfigOutcome.Run.class, ConfigSource.load(flags, Map.of(), false, "1"))
        .configuration();
  }

  private static long quotaMib(long heapMib, String... flags) {
    return new HeapBudget(heapMib * MIB).quotaBytes(configuration(flags)) / MIB;
  }

  @Test
  void keysMayTakeHalfOfTheHeapThatTheServerDoesNotNeed() {
    assertEquals(48, quotaMib(128));
    assertEquals(2032, quotaMib(4096));
    assertEquals(32, quotaMib(128, "--raft.enabled", "--raft.bootstrap"));
    assertEquals(4, quotaMib(32), "even a tiny heap has space for some keys");
    assertEquals(7, quotaMib(128, "--storage.quota-bytes=" + 7 * MIB));
  }

  @Test
  void halfEmptyRegionsOfLargeValuesCountHalf() {
    assertEquals(512 * MIB, HeapBudget.fillable(512 * MIB, 0, MIB));
    assertEquals(256 * MIB, HeapBudget.fillable(512 * MIB, MIB, MIB));
    assertEquals(
        1024 * MIB,
        HeapBudget.fillable(2048 * MIB, 2 * MIB, MIB),
        "a value's header needs space, too");
    assertEquals(8192 * MIB, HeapBudget.fillable(8192 * MIB, 4 * MIB, MIB));
    assertEquals(512 * MIB, HeapBudget.fillable(512 * MIB, 8 * MIB, 3 * MIB));
    assertEquals(
        448 * MIB,
        HeapBudget.fillable(512 * MIB, 8 * MIB, 8 * MIB),
        "the launcher's regions are counted with each value, but requests need some, too");
  }

  @ParameterizedTest
  @ValueSource(longs = {16, 64, 128, 1024, 65_536})
  void allSharesTogetherFitIntoTheHeap(long heapMib) {
    HeapBudget heap = new HeapBudget(heapMib * MIB);
    Configuration configuration = configuration("--storage.history-bytes=" + Long.MAX_VALUE);
    long all = heap.quotaBytes(configuration) + heap.imageBytes() + heap.queueBytes();
    assertTrue(all < heap.heapBytes(), all + " of " + heap);
    assertTrue(heap.historyBytes(configuration) <= heap.imageBytes());
  }
}
