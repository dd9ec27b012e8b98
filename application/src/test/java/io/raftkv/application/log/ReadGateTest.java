package io.raftkv.application.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.port.log.ReadBarrier.Reached;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Nothing passes the gate that the barrier has refused. */
final class ReadGateTest {
  private final ReadBarrier barrier = mock();
  private final ReadGate gate = new ReadGate(barrier);

  private void reaches(@Nullable Refusal refusal) {
    when(barrier.reach()).thenReturn(CompletableFuture.completedFuture(new Reached(refusal)));
  }

  @Test
  void aNodeHasCaughtUpOnlyAfterOneBarrier() {
    reaches(Refusal.TIMED_OUT);
    assertEquals(new Reached(Refusal.RECOVERING), gate.whenCaughtUp().join());
    assertFalse(gate.hasCaughtUp());
    reaches(null);
    assertEquals(new Reached(null), gate.whenCaughtUp().join());
    assertTrue(gate.hasCaughtUp());
  }

  @Test
  void aRefusedStepDoesNotRun() {
    reaches(Refusal.NO_LEADER);
    assertEquals(
        "NO_LEADER",
        gate.whenCurrent(() -> CompletableFuture.completedFuture("ran"), Refusal::name).join());
    when(barrier.unavailableReason()).thenReturn(Refusal.DIVERGED);
    assertEquals(Refusal.DIVERGED, gate.unavailableReason());
  }
}
