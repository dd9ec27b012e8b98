package io.raftkv.application.batching;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class WriteTurnsTest {
  private final List<Integer> resumed = new ArrayList<>();
  private final List<Runnable> groups =
      IntStream.range(0, 100).<Runnable>mapToObj(group -> () -> resumed.add(group)).toList();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private boolean isBusy = true;
  private long nanos;
  private final WriteTurns turns = new WriteTurns(1, () -> isBusy, () -> nanos, timers::add);

  private long takers(int count) {
    return groups.stream().limit(count).filter(turns::take).count();
  }

  private void pass(Duration time) {
    nanos += time.toNanos();
    timers.remove().run();
  }

  @Test
  void groupsOfABusyNodeTakeTurnsInTheirOrder() {
    assertEquals(1, takers(3));
    turns.end(groups.get(0));
    assertFalse(turns.take(groups.get(0)));
    assertTrue(turns.take(groups.get(1)));
    turns.end(groups.get(1));
    turns.end(groups.get(2));
    assertEquals(List.of(1, 2, 0), resumed);
  }

  @Test
  void nothingWaitsLongerWhileCpuTimeIsLeft() {
    isBusy = false;
    assertEquals(12, takers(12));
    assertTrue(timers.isEmpty());
  }

  @Test
  void aGroupWithoutAQuorumLosesItsTurn() {
    assertEquals(1, takers(2));
    pass(WriteTurns.TURN_MAX);
    assertEquals(List.of(1), resumed);
    assertTrue(timers.isEmpty());
  }

  @Test
  void theWaitDoesNotGrowWithTheNumberOfGroups() {
    assertEquals(100 - WriteTurns.WAITING_MAX, takers(100));
    pass(WriteTurns.WAIT_MAX);
    assertEquals(WriteTurns.WAITING_MAX, resumed.size());
  }
}
