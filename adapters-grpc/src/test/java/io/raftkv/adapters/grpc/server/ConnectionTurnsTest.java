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
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The order of a connection's large messages, and when its streams get narrow windows. */
final class ConnectionTurnsTest {
  private static final long MESSAGE_BYTES = 1 << 20;

  private final ByteBudget budget =
      new ByteBudget(8 * MESSAGE_BYTES, 3 * 8 * MESSAGE_BYTES, RealTime.SCHEDULER);
  private final AtomicLong unasked = new AtomicLong();
  private final AtomicLong clock = new AtomicLong();
  private final List<String> events = new ArrayList<>();
  private final ConnectionTurns turns = newConnection();

  private ConnectionTurns newConnection() {
    return new ConnectionTurns(ClientId.INTERNAL, budget, unasked, clock::get);
  }

  private final class Message implements ConnectionTurns.Waiter {
    private final String name;

    Message(String name) {
      this.name = name;
    }

    @Override
    public void ask() {
      events.add(name);
    }

    @Override
    public void shed() {
      events.add("shed " + name);
    }
  }

  private Message add(String name, long nanosLeft) {
    Message message = new Message(name);
    turns.add(message, MESSAGE_BYTES, nanosLeft, false);
    return message;
  }

  private void end(Message message, boolean hasArrived) {
    turns.remove(message, MESSAGE_BYTES, hasArrived);
  }

  @Test
  void anImpatientCallerHarmsNoOther() {
    Message first = add("first", 1_000);
    Message second = add("second", 1_000);
    var _ = add("third", 1_000);
    clock.set(900);
    Message impatient = add("impatient", 30);
    clock.set(930);
    end(impatient, false);
    end(first, true);
    end(second, true);
    assertEquals(List.of("first", "second", "third"), events);
  }

  @Test
  void onceACallerHasWaitedInVainThoseThatHaveUsedHalfOfTheirTimeAreShedForAWhile() {
    Message first = add("first", 1_000);
    Message vain = add("vain", 1_000);
    Message late = add("late", 1_100);
    Message patient = add("patient", Long.MAX_VALUE);
    clock.set(800);
    Message fresh = add("fresh", 1_000);
    clock.set(1_000);
    end(vain, false);
    Stream.of(first, late, patient).forEach(one -> end(one, true));
    clock.set(1_500);
    var _ = add("of a later burst", 1_000);
    clock.set(2_400);
    end(fresh, true);
    assertEquals(List.of("first", "shed late", "patient", "fresh", "of a later burst"), events);
  }

  @Test
  void aConnectionWhoseMessagesWaitMayHoldOnlyAFewWindows() {
    turns.addUnasked(20_000);
    turns.noteShortage();
    turns.addUnasked(60_000);
    assertFalse(turns.isCrowded());
    turns.noteShortage();
    assertTrue(turns.isCrowded());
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
    Message large = add("large", 1_000);
    turns.addUnasked(-202_000);
    assertTrue(turns.isCrowded());
    end(large, true);
    assertFalse(turns.isCrowded());
  }
}
