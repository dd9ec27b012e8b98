package io.raftkv.application.budget;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.fairness.ClientId;
import io.raftkv.application.fairness.ManualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BodyTurnTest {
  private final ManualTime time = new ManualTime();
  private final ByteBudget budget = new ByteBudget(400_000, 3 * 400_000, time);
  private final List<String> events = new ArrayList<>();

  private BodyTurn ask(String client, long bytes) {
    return budget.awaitTurn(
        new ClientId(client, 0),
        bytes,
        new BodyTurn.Listener() {
          @Override
          public void begun() {
            events.add(client);
          }

          @Override
          public void refused() {
            events.add(client + " refused");
          }

          @Override
          public void stalled() {
            events.add(client + " stalled");
          }
        });
  }

  @Test
  void clientsTakeTurnsAtAQuarterOfTheBudget() {
    List<BodyTurn> turns =
        Stream.of("a", "a", "a", "a", "b").map(client -> ask(client, 60_000)).toList();
    assertEquals(60_000, budget.taken());
    turns.get(0).end();
    turns.get(1).end();
    assertEquals(List.of("a", "a", "b"), events);
    turns.forEach(BodyTurn::end);
    assertEquals(0, budget.taken());
  }

  @Test
  void onlyARequestThatStopsArrivingLosesItsTurnAndOnlyToAWaiter() {
    BodyTurn slow = ask("slow", 50_000);
    ask("whole", 90_000).end();
    time.advance(60_000);
    ask("arrived", 50_000).arrived(40_000);
    assertEquals(90_000, budget.taken());
    slow.progressed();
    var _ = ask("waiter", 50_000);
    time.advance(4_000);
    assertEquals(List.of("slow", "arrived"), events);
    time.advance(2_000);
    slow.end();
    assertEquals(List.of("slow", "arrived", "slow stalled", "waiter"), events);
  }

  @Test
  void slowRequestsLeaveRoomForSmallerOnes() {
    List<BodyTurn> turns = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      turns.add(ask("large", 50_000));
      turns.add(ask("medium", 5_000));
    }
    events.clear();
    turns.add(ask("quiet", 1_000));
    assertEquals(List.of("quiet"), events);
    assertTrue(budget.taken() <= 150_000);
    turns.forEach(BodyTurn::end);
    assertEquals(0, budget.taken());
  }

  @Test
  void aTurnNeverExceedsTheBudget() {
    assertTrue(budget.take(390_000));
    ask("a", 20_000).end();
    assertEquals(List.of("a refused"), events);
    assertEquals(390_000, budget.taken());
  }
}
