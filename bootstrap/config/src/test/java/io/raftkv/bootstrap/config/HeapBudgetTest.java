package io.raftkv.bootstrap.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.budget.SharedLimit;
import io.raftkv.bootstrap.config.HeapBudget.Buffer;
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

  private static HeapBudget heap(long heapMib, String... flags) {
    return HeapBudget.of(heapMib * MIB, 0, configuration(flags));
  }

  private static long quotaMib(long heapMib, String... flags) {
    return heap(heapMib, flags).quotaBytes() / MIB;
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
  void aBudgetReplacesTheSizeOfTheHeap() {
    Configuration guest = configuration("--performance.memory-budget=64MiB");
    assertEquals(64 * MIB, HeapBudget.ofThisProcess(guest).maxBytes());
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

  /** Returns the most that all users of the limits can take at the same time. */
  private static long peakBytes(HeapBudget heap, boolean hasShards) {
    long sum = heap.quotaBytes() + heap.imageBytes() + heap.requestBytes() + heap.waitingBytes();
    for (Buffer buffer : heap.buffers()) {
      long limit = heap.limit(buffer, hasShards);
      sum +=
          switch (buffer) {
            case SNAPSHOT -> 0; // a part of the image
            case FETCHES, LOG_INDEXES -> hasShards ? limit : 0;
            case UNSENT -> withStuckUser(limit);
            case WRITES -> hasShards ? withStuckUser(limit) : limit;
            case ENTRIES -> hasShards ? 2 * withStuckUser(limit) : limit; // in both roles
            default -> limit;
          };
    }
    return sum;
  }

  /** Lets one user after the other take all that a shared limit gives it, and returns the sum. */
  private static long withStuckUser(long limit) {
    SharedLimit shared = new SharedLimit(limit);
    long step = limit / 1_000;
    long sum = 0;
    for (int user = 0; user < 10; user++) {
      SharedLimit.Share share = shared.newShare();
      for (share.add(step); !share.isExceeded(); share.add(step)) {
        sum += step;
      }
    }
    return sum;
  }

  @ParameterizedTest
  @ValueSource(longs = {24, 32, 48, 64, 96, 128, 256, 512, 1024, 4096, 65_536, 1 << 20})
  void allSharesTogetherLeaveTheServerItsOwnMemory(long heapMib) {
    String history = "--storage.history-bytes=" + Long.MAX_VALUE;
    HeapBudget alone = heap(heapMib, history);
    HeapBudget member = heap(heapMib, history, "--raft.enabled", "--raft.bootstrap");
    long room = heapMib * MIB - Math.min(32 * MIB, heapMib * MIB / 4);

    assertTrue(peakBytes(alone, false) <= room, "standalone");
    assertTrue(peakBytes(member, false) <= room, "in a cluster");
    assertTrue(peakBytes(member, true) <= room, "with shards");
    assertTrue(member.historyBytes() < member.imageBytes());
  }

  @Test
  void severalRequestsOfTheLargestSizeFitAtTheCostOfTheBuffers() {
    HeapBudget heap =
        heap(
            256, "--performance.max-request-size=" + 8 * MIB, "--raft.enabled", "--raft.bootstrap");
    assertEquals(64 * MIB, heap.requestBytes());
    assertTrue(peakBytes(heap, true) <= (256 - 32) * MIB);
  }

  @Test
  void theLargestResponseDoesNotDependOnTheBuffers() {
    HeapBudget heap = HeapBudget.of(512 * MIB, MIB, configuration());
    assertEquals(256 * MIB / 3, heap.responses().loadableBytes());
    assertTrue(heap.responses().largestBytes() >= 256 * MIB / 6);
    assertEquals(512 * 1024, heap.responses().keys());
    assertEquals(64 * MIB, heap.remotePageBytes());
  }
}
