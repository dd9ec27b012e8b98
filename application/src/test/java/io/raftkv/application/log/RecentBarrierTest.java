package io.raftkv.application.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.ReadBarrier.Reached;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The barrier that bounds the lag of a state. */
final class RecentBarrierTest {
  private static final long LAG = RecentBarrier.LAG_MAX.toNanos();
  private static final Reached REACHED = new Reached(null);

  private final List<CompletableFuture<Reached>> asked = new ArrayList<>();
  private long nanos;
  private final RecentBarrier barrier = new RecentBarrier(new ReadGate(this::ask), () -> nanos);

  private CompletableFuture<Reached> ask() {
    asked.add(new CompletableFuture<>());
    return asked.getLast();
  }

  @Test
  void steadyCallersWaitOnlyOnce() {
    assertFalse(barrier.reach().isDone());
    for (int i = 0; i < 8; i++) {
      asked.getLast().complete(REACHED);
      nanos += LAG / 4;
      assertTrue(barrier.reach().isDone());
      assertTrue(barrier.reach().isDone());
    }
    assertEquals(5, asked.size());
  }

  @Test
  void theLagCountsFromTheBeginningOfABarrier() {
    var _ = barrier.reach();
    nanos += LAG;
    asked.getLast().complete(REACHED);
    assertFalse(barrier.reach().isDone());
  }

  @Test
  void aRefusalConfirmsNothing() {
    CompletableFuture<Reached> first = barrier.reach();
    asked.getLast().complete(new Reached(Refusal.NO_LEADER));
    assertEquals(Refusal.NO_LEADER, first.join().refusal());
    assertFalse(barrier.reach().isDone());
  }
}
