package io.raftkv.application.fairness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs clients against a server that takes a microsecond for each unit of cost. */
final class FairQueueTest {
  private static final int LEAST = 4_000;
  private static final int BYTES = 1_000_000;

  private final ManualTime time = new ManualTime();
  private boolean isBusy = true;
  private final FairQueue queue =
      new FairQueue(
          new ConcurrencyLimit(LEAST, BYTES, () -> isBusy),
          () -> BYTES,
          Duration.ofMillis(250),
          time);
  private long freeAt;

  /** Keeps a number of requests under way, until one is refused. */
  private final class Client {
    final String user;
    final int cost;
    IntUnaryOperator connection = _ -> 0;
    int hiddenCost;
    Duration distance = Duration.ZERO;
    Duration waitMax = Duration.ofSeconds(5);
    long served;
    long longestMillis;
    int refused;
    int refusedUnread;
    boolean repeats = true;

    Client(String user, int cost) {
      this.user = user;
      this.cost = cost;
    }

    Client on(IntUnaryOperator connectionOfWorker) {
      connection = connectionOfWorker;
      return this;
    }

    /** Sends so many requests in each millisecond. Their bodies follow their heads after a lag. */
    void offer(int requests, int millis, Duration lag) {
      repeats = false;
      for (int i = 1; i <= requests * millis; i++) {
        Job job = new Job(this, 0);
        if (queue.sheds(job.client(), job.method(), job.waitNanosMax())) {
          refusedUnread++;
        } else {
          queue.expect(job.client(), job.method());
          time.runAfter(lag, () -> queue.submit(job));
        }
        time.advance(i % requests == 0 ? 1 : 0);
      }
    }

    Client run(int workers) {
      IntStream.range(0, workers).forEach(worker -> queue.submit(new Job(this, worker)));
      return this;
    }
  }

  private final class Job extends FairQueue.Work {
    private final Client client;
    private final int worker;
    private final long sent = time.nanoTime();

    Job(Client client, int worker) {
      super(client.cost, client.cost);
      this.client = client;
      this.worker = worker;
    }

    @Override
    ClientId client() {
      return new ClientId(client.user, client.connection.applyAsInt(worker));
    }

    @Override
    String method() {
      return "put";
    }

    @Override
    long waitNanosMax() {
      return client.waitMax.toNanos();
    }

    @Override
    long patienceNanos() {
      return 2 * waitNanosMax();
    }

    @Override
    void start(boolean hasWaited) {
      int whole = client.cost + client.hiddenCost;
      freeAt = Math.max(freeAt, time.nanoTime()) + 1_000L * whole;
      time.runAfter(
          client.distance.plusNanos(freeAt - time.nanoTime()),
          () -> {
            client.served += whole;
            client.longestMillis =
                Math.max(client.longestMillis, (time.nanoTime() - sent) / 1_000_000);
            queue.end(this, true, client.hiddenCost);
            if (client.repeats) {
              queue.submit(new Job(client, worker));
            }
          });
    }

    @Override
    void refuse() {
      client.refused++;
    }
  }

  private void assertHalf(Client client) {
    time.advance(4_000);
    assertEquals(0.5, client.served / 4e6, 0.05);
  }

  @Test
  void aQuietClientPassesAFlood() {
    Client greedy = new Client("a", 100).run(5_000);
    Client quiet = new Client("a", 100).on(_ -> 1).run(1);
    time.advance(2_000);
    assertTrue(greedy.longestMillis > 400);
    assertTrue(quiet.longestMillis < 25, quiet.longestMillis + " ms");
    assertEquals(2_000_000, greedy.served + quiet.served);
  }

  @Test
  void clientsTakeTurnsByCost() {
    var _ = new Client("a", 3_000).run(100);
    assertHalf(new Client("b", 100).run(500));
  }

  @Test
  void aCostThatOnlyTheReplyShowsCounts() {
    Client reader = new Client("a", 100);
    reader.hiddenCost = 900;
    var _ = new Client("b", 100).run(500);
    assertHalf(reader.run(500));
  }

  @Test
  void manyConnectionsGainAUserNothing() {
    var _ = new Client("a", 1_500).on(worker -> worker).run(300);
    assertHalf(new Client("b", 1_500).run(50));
  }

  @Test
  void everNewConnectionsStarveNoOldOne() {
    AtomicInteger ports = new AtomicInteger(1);
    var _ = new Client("a", 3_000).on(_ -> ports.incrementAndGet()).run(20);
    Client old = new Client("a", 3_000).run(5);
    time.advance(4_000);
    assertTrue(old.served > 4_000_000 / 30, old.served + " served");
  }

  @Test
  void aLoneClientKeepsADistantServerBusy() {
    isBusy = false;
    Client lone = new Client("a", 100);
    lone.distance = Duration.ofMillis(100);
    var _ = lone.run(3_000);
    time.advance(2_000);
    lone.served = 0;
    time.advance(2_000);
    assertTrue(lone.served > 1_900_000, lone.served + " served");
  }

  @Test
  void aFullQueueRefusesOnlyTheClientThatFillsIt() {
    Client greedy = new Client("a", 3_000).run(1_000);
    Client sibling = new Client("a", 3_000).on(_ -> 1).run(10);
    Client many = new Client("a", 3_000).on(worker -> 2 + worker).run(1_000);
    Client other = new Client("b", 3_000).run(10);
    assertTrue(greedy.refused > 0 && many.refused > 0);
    assertEquals(0, sibling.refused + other.refused);
    assertTrue(queue.waitingBytes() <= BYTES);
    assertEquals(greedy.refused + many.refused, queue.refused());
  }

  @Test
  void aBurstWaitsAsLongAsItsCaller() {
    Client client = new Client("a", 3_000);
    client.waitMax = Duration.ofMillis(50);
    client.distance = Duration.ofHours(1);
    var _ = client.run(10);
    time.advance(99);
    assertEquals(0, client.refused);
    time.advance(1);
    assertEquals(8, client.refused);
    assertEquals(0, queue.waitingBytes());
  }

  @Test
  void aBurstThatTakesMoreThanHalfOfItsCallersTimeIsServedWhole() {
    Client client = new Client("a", 1_000);
    client.waitMax = Duration.ofMillis(250);
    client.offer(450, 1, Duration.ZERO);
    time.advance(500);
    assertEquals(450_000, client.served);
  }

  @Test
  void aQueueThatOutgrowsItsServiceIsShedBeforeAnyCallerHasGone() {
    Client client = new Client("a", 100);
    client.waitMax = Duration.ofMillis(20);
    client.offer(100, 39, Duration.ZERO);
    assertTrue(queue.isShedding());
  }

  @Test
  void aSteadyClientOutlastsAStall() {
    Client client = new Client("a", 100);
    client.waitMax = Duration.ofSeconds(1);
    freeAt = time.nanoTime() + Duration.ofMillis(1_500).toNanos();
    client.offer(2, 2_500, Duration.ZERO);
    time.advance(100);
    assertEquals(5_000 * 100, client.served);
  }

  @Test
  void stuckWorkStopsNoOtherWork() {
    Client stuck = new Client("a", LEAST);
    stuck.distance = Duration.ofHours(1);
    var _ = stuck.run(1);
    Client other = new Client("a", LEAST).run(1);
    time.advance(1_000);
    assertTrue(other.served >= 490_000, other.served + " served");
  }

  @Test
  void aFloodOfSlowWorkLeavesOthersTheirShare() {
    Client slow = new Client("a", 100);
    slow.distance = Duration.ofSeconds(3);
    var _ = slow.run(2_000);
    Client other = new Client("b", 100).run(500);
    time.advance(2_000);
    assertTrue(other.served > 1_800_000, other.served + " served");
  }

  private Client tenfold(Duration lag) {
    Client greedy = new Client("a", 1_000);
    greedy.waitMax = Duration.ofMillis(500);
    greedy.offer(10, 2_000, lag);
    return greedy;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void aLastingExcessIsRefusedUnreadAndTheServerStaysBusy(int lagMillis) {
    Duration lag = Duration.ofMillis(lagMillis);
    Client greedy = tenfold(lag);
    greedy.served = 0;
    greedy.refused = 0;
    greedy.longestMillis = 0;
    greedy.offer(10, 2_000, lag);
    assertEquals(2_000_000, greedy.served);
    assertTrue(greedy.refused < 200, greedy.refused + " of 18,000 were refused after reading");
    assertTrue(greedy.longestMillis < 275, greedy.longestMillis + " ms");
  }

  @Test
  void anExcessRefusesNoOtherConnectionOrMethodAndNoPatientRequest() {
    Job job = new Job(tenfold(Duration.ZERO), 0);
    long brief = job.waitNanosMax() / 10;
    assertTrue(queue.sheds(job.client(), "put", brief));
    assertFalse(queue.sheds(job.client(), "get", brief));
    assertFalse(queue.sheds(new ClientId("a", 1), "put", brief));
    assertEquals(0, new Client("a", 1_000).run(300).refused);
  }

  @Test
  void aBurstAfterAnExcessIsServedWhole() {
    Client client = tenfold(Duration.ZERO);
    time.advance(1_000);
    assertFalse(time.hasTasks());
    long before = client.served;
    client.offer(400, 1, Duration.ZERO);
    time.advance(500);
    assertEquals(400_000, client.served - before);
    assertEquals(client.refused + client.refusedUnread, queue.refused());
  }
}
