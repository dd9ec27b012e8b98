package io.raftkv.adapters.grpc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.budget.BodyTurn;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.fairness.ClientId;
import io.raftkv.testkit.time.RealTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** The rules by which waiting messages are buffered or refused. */
final class ProxyBufferingTest {
  private static final long BYTES = 1_000;

  private final ByteBudget budget = new ByteBudget(BYTES, 5 * BYTES / 2, RealTime.SCHEDULER);
  private final Queue<Runnable> ticks = new ArrayDeque<>();
  private final List<String> events = new ArrayList<>();
  private int pings;
  private final StallProbe probe = new StallProbe(() -> pings++);
  private final ProxyBuffering buffering = new ProxyBuffering(budget, probe, ticks::add);
  private final Message first = new Message("first");

  private final class Message implements ProxyBuffering.Message {
    private final String name;
    private long unsent = BYTES;

    Message(String name) {
      this.name = name;
    }

    @Override
    public long unsentBytes() {
      return unsent;
    }

    @Override
    public boolean hasWindow() {
      return true;
    }

    @Override
    public boolean isHeldBack() {
      return true;
    }

    @Override
    public void buffer() {
      events.add("buffer " + name);
    }

    @Override
    public void refuse() {
      events.add("refuse " + name);
      buffering.remove(this);
    }
  }

  /** Gives the first message its turn, and lets these wait. */
  private List<Message> begin(String... names) {
    buffering.hasTurn(first);
    List<Message> waiting = List.of(names).stream().map(Message::new).toList();
    waiting.forEach(buffering::awaitsTurn);
    return waiting;
  }

  /** Runs ticks, and after each the peer's reaction. */
  private void tick(int count, Runnable peer) {
    for (int i = 0; i < count; i++) {
      ticks.remove().run();
      peer.run();
    }
  }

  @Test
  void aPausedClientGetsOnePingAndNoBuffer() {
    begin("a");
    tick(100, () -> {});
    assertEquals(1, pings);
    assertEquals(List.of(), events);
  }

  @Test
  void aSlowClientThatSendsBeforeEachAnswerGetsNoBuffer() {
    begin("a");
    for (int round = 0; round < 50; round++) {
      tick(3, () -> {});
      buffering.progressed(first);
      probe.noteAnswer();
    }
    assertEquals(50, pings);
    assertEquals(List.of(), events);
  }

  @Test
  void nobodyIsAskedWhileNoMessageWaits() {
    begin();
    tick(10, () -> {});
    assertEquals(0, pings);
    buffering.remove(first);
    tick(1, () -> {});
    assertTrue(ticks.isEmpty(), "an idle connection has no timer");
  }

  @Test
  void aProxyGetsBuffersWhileTheyLastAndThenRefusals() {
    List<Message> waiting = begin("a", "b", "c");
    tick(3, probe::noteAnswer);
    assertEquals(List.of("buffer a", "buffer b"), events);
    tick(8, probe::noteAnswer);
    assertEquals(2, events.size());
    tick(1, probe::noteAnswer);
    assertEquals("refuse c", events.getLast());

    buffering.progressed(first);
    tick(1, () -> {});
    buffering.awaitsTurn(new Message("late"));
    assertEquals("refuse late", events.getLast(), "a burst stops its connection only once");

    buffering.hasTurn(waiting.get(0));
    buffering.awaitsTurn(new Message("d"));
    assertEquals("buffer d", events.getLast(), "a known proxy waits for no tick");
    assertEquals(2 * BYTES, budget.proxyBuffers().taken());
  }

  @Test
  void aSilentProxyIsAskedEvenIfAllMessagesAreBuffered() {
    begin("a");
    tick(10, probe::noteAnswer);
    assertEquals(List.of("buffer a"), events);
    assertEquals(10, pings);
  }

  @Test
  void aCompleteMessageIsRefusedIfItHoldsUpItsConnection() {
    Message compressed = new Message("compressed");
    compressed.unsent = 0;
    buffering.hasTurn(first);
    buffering.awaitsTurn(compressed);
    tick(12, probe::noteAnswer);
    assertEquals(List.of("refuse compressed"), events);
  }

  @Test
  void aProxyWithOneStreamOnAConnectionGetsNoRefusal() {
    assertTrue(budget.proxyBuffers().take(2 * BYTES, 0));
    buffering.hasTurn(first);
    var turns = List.of(awaitTurn(), awaitTurn()); // the second one waits
    tick(3, probe::noteAnswer);
    assertTrue(buffering.isProxy());
    buffering.remove(first);
    buffering.awaitsTurn(new Message("next"));
    tick(50, probe::noteAnswer);
    assertEquals(List.of(), events);
    turns.forEach(BodyTurn::end);
  }

  private BodyTurn awaitTurn() {
    return budget.awaitTurn(
        ClientId.INTERNAL,
        BYTES / 2,
        new BodyTurn.Listener() {
          @Override
          public void begun() {}

          @Override
          public void refused() {}

          @Override
          public void stalled() {}
        });
  }

  @Test
  void aStallOfAnotherConnectionBuffersButRefusesNothing() {
    List.of("a", "b", "c").forEach(name -> buffering.awaitsTurn(new Message(name)));
    tick(5, () -> {});
    assertEquals(List.of(), events);
    tick(50, budget.proxyBuffers()::noteStall);
    assertEquals(List.of("buffer a", "buffer b"), events);
  }
}
