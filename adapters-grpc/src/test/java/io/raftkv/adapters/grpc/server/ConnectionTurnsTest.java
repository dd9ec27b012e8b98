package io.raftkv.adapters.grpc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.fairness.ClientId;
import io.raftkv.testkit.time.RealTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The order of a connection's large messages, and when its streams get narrow windows. */
final class ConnectionTurnsTest {
  private static final long MESSAGE_BYTES = 1 << 20;

  private final ByteBudget budget = new ByteBudget(8 * MESSAGE_BYTES, RealTime.SCHEDULER);
  private final AtomicLong unasked = new AtomicLong();
  private final ConnectionTurns turns = newConnection();

  private ConnectionTurns newConnection() {
    return new ConnectionTurns(ClientId.INTERNAL, budget, unasked);
  }

  @Test
  void theNewestGoFirstOnceACallerHasWaitedInVainAndUntilNoneWaits() {
    List<Integer> asked = new ArrayList<>();
    List<Runnable> asks =
        IntStream.range(0, 8).<Runnable>mapToObj(i -> () -> asked.add(i)).toList();
    asks.subList(0, 6).forEach(ask -> turns.add(ask, MESSAGE_BYTES));
    turns.remove(asks.get(0), MESSAGE_BYTES, true);
    turns.remove(asks.get(2), MESSAGE_BYTES, false);
    for (int i = 0; i < 3; i++) {
      turns.remove(asks.get(asked.getLast()), MESSAGE_BYTES, true);
    }
    asks.subList(6, 8).forEach(ask -> turns.add(ask, MESSAGE_BYTES));
    turns.remove(asks.get(asked.getLast()), MESSAGE_BYTES, true);
    assertEquals(List.of(0, 1, 5, 4, 3, 6), asked);
  }

  @Test
  void aConnectionIsCrowdedSoonerIfOthersHoldMuchAndUntilItsBurstHasEnded() {
    ConnectionTurns other = newConnection();
    ConnectionTurns quiet = newConnection();
    turns.addUnasked(200_000);
    assertFalse(turns.isCrowded());
    other.addUnasked(2 * MESSAGE_BYTES);
    turns.addUnasked(2_000);
    quiet.addUnasked(16_000);
    assertTrue(other.isCrowded() && turns.isCrowded());
    assertFalse(quiet.isCrowded());
    Runnable ask = () -> {};
    turns.add(ask, MESSAGE_BYTES);
    turns.addUnasked(-202_000);
    assertTrue(turns.isCrowded());
    turns.remove(ask, MESSAGE_BYTES, true);
    assertFalse(turns.isCrowded());
  }
}
