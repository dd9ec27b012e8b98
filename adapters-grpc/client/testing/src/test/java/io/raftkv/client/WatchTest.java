package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.grpc.GrpcEndpoint;
import io.raftkv.client.testing.FakeRaftKv;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

/** Tests of watches that lose their connections. */
final class WatchTest {
  private final FakeRaftKv fake = FakeRaftKv.start();
  private final RaftKvClient client =
      fake.clientBuilder()
          .retry(RetryPolicy.DEFAULT.backoff(Duration.ofMillis(1), Duration.ofMillis(20)))
          .build();

  @AfterEach
  void stop() {
    client.close();
    fake.close();
  }

  /** A listener that records the signals of its watch. */
  private static final class Recorder implements WatchListener {
    private final Queue<String> signals = new ConcurrentLinkedQueue<>();
    private final Queue<Long> revisions = new ConcurrentLinkedQueue<>();
    private final AtomicInteger inside = new AtomicInteger();
    private final AtomicInteger overlaps = new AtomicInteger();

    @Override
    public void changes(WatchSignal.Changes changes) {
      if (inside.getAndIncrement() > 0) {
        overlaps.incrementAndGet();
      }
      revisions.add(changes.revision());
      inside.getAndDecrement();
    }

    @Override
    public void initial(WatchSignal.Initial initial) {
      signals.add(
          "initial "
              + initial.revision()
              + (initial.first() ? " first " : " ")
              + initial.entries().stream().map(entry -> entry.key().utf8()).toList());
    }

    @Override
    public void compacted(WatchSignal.Compacted compacted) {
      signals.add("compacted " + compacted.resumeRevision() + " " + compacted.oldestRevision());
    }
  }

  @RepeatedTest(5)
  void eachRevisionIsReportedOnceDespiteLostConnections(RepetitionInfo repetition) {
    Random random = new Random(repetition.getCurrentRepetition());
    Recorder recorder = new Recorder();
    WatchHandle watch = client.watch(WatchQuery.prefix(""), recorder);
    assertEquals(0, watch.opened().join());
    List<Long> written = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      switch (random.nextInt(12)) {
        case 0 -> fake.cutWatches();
        case 1 -> fake.failNext(random.nextInt(4));
        case 2 -> fake.loseNextAnswers(1);
        default -> {}
      }
      written.add(client.put("k" + random.nextInt(5), "" + i).revision());
    }
    Polling.await(() -> recorder.revisions.size() >= written.size(), "all revisions are reported");
    assertEquals(written, List.copyOf(recorder.revisions), "seed " + repetition);
    assertEquals(0, recorder.overlaps.get());
    watch.close();
    watch.done().join();
    Polling.await(() -> fake.watches() == 0, "the watch is gone");
  }

  @Test
  void aWatchContinuesAtAnotherServer() throws Exception {
    try (RealServer server = new RealServer(false, 10_000)) {
      List<GrpcEndpoint> endpoints = new ArrayList<>(List.of(server.open(), server.open()));
      Recorder recorder = new Recorder();
      try (RaftKvClient real =
          RaftKvClient.builder()
              .endpoints(endpoints.stream().map(RealServer::name).toList())
              .build()) {
        WatchHandle watch = real.watch(WatchQuery.prefix(""), recorder);
        watch.opened().join();
        List<Long> written = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
          if (i % 100 == 50) { // one server after the other, never both at once
            GrpcEndpoint stopped = endpoints.removeFirst();
            int port = stopped.address().getPort();
            RealServer.stop(stopped);
            endpoints.add(server.open(port, null));
          }
          written.add(real.put("k", "" + i).revision());
        }
        Polling.await(
            () -> recorder.revisions.size() >= written.size(), "all revisions are reported");
        assertEquals(written, List.copyOf(recorder.revisions));
        assertEquals(0, recorder.overlaps.get());
        assertFalse(watch.done().isDone());
      }
      for (GrpcEndpoint endpoint : endpoints) {
        RealServer.stop(endpoint);
      }
    }
  }

  /** Opens a watch that misses the revisions 2 to 4. The store has already dropped 2 and 3. */
  private WatchHandle watchWithLostChanges(WatchQuery query, Recorder recorder) {
    WatchHandle watch = client.watch(query, recorder);
    watch.opened().join();
    client.put("a", "1");
    Polling.await(() -> recorder.revisions.size() == 1, "the first revision is reported");
    fake.refuseWatches(true); // keeps the watch from coming back
    fake.cutWatches();
    client.put("b", "1");
    client.put("c", "1");
    client.delete("c");
    fake.compact(3);
    fake.refuseWatches(false);
    return watch;
  }

  @Test
  void lostChangesAreReportedAndEndTheWatch() {
    Recorder recorder = new Recorder();
    WatchHandle watch = watchWithLostChanges(WatchQuery.prefix(""), recorder);
    RaftKvException failure = FutureFailures.of(watch.done());
    assertEquals("compacted", failure.code());
    assertEquals("4", failure.details().get("oldest_revision"));
    assertEquals(List.of("compacted 2 4"), List.copyOf(recorder.signals));
    assertEquals(List.of(1L), List.copyOf(recorder.revisions));
  }

  @Test
  void aRestartingWatchReportsTheCurrentKeysAfterALoss() {
    Recorder recorder = new Recorder();
    WatchHandle watch = watchWithLostChanges(WatchQuery.prefix("").restarting(), recorder);
    Polling.await(() -> recorder.signals.size() == 2, "the watch starts again");
    client.put("d", "6");
    Polling.await(() -> recorder.revisions.size() == 2, "the watch continues");
    assertEquals(List.of("compacted 2 4", "initial 4 first [a, b]"), List.copyOf(recorder.signals));
    assertEquals(List.of(1L, 5L), List.copyOf(recorder.revisions));
    assertFalse(watch.done().isDone());
  }

  @Test
  void aListenerThatThrowsEndsItsWatch() {
    IllegalStateException thrown = new IllegalStateException("the listener fails");
    WatchHandle watch =
        client.watch(
            WatchQuery.key("a"),
            _ -> {
              throw thrown;
            });
    watch.opened().join();
    client.put("a", "1");
    RaftKvException failure = FutureFailures.of(watch.done());
    assertEquals(RaftKvException.LISTENER_FAILED, failure.code());
    assertEquals(thrown, failure.getCause());
    Polling.await(() -> fake.watches() == 0, "the watch is gone");
  }

  @Test
  void nothingIsReadWhileTheListenerIsBusy() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    AtomicInteger signals = new AtomicInteger();
    WatchHandle watch =
        client.watch(
            WatchQuery.key("a"),
            _ -> {
              signals.incrementAndGet();
              released.join();
            });
    watch.opened().join();
    ByteSequence large = ByteSequence.of(new byte[100_000]);
    for (int i = 0; i < 20; i++) {
      client.put(ByteSequence.utf8("a"), large);
    }
    Polling.await(() -> signals.get() == 1, "the first revision is reported");
    fake.cutWatches(); // a new stream must read the rest from the history
    fake.compact(10);
    released.complete(null);
    assertEquals("compacted", FutureFailures.of(watch.done()).code());
    assertTrue(signals.get() < 10, signals + " revisions were read ahead");
  }

  @Test
  void aWatchLeavesASilentServer() throws Exception {
    fake.muteWatches(true);
    WatchQuery query = WatchQuery.key("a").progressInterval(Duration.ofMillis(500));
    long calls = fake.calls();
    try (WatchCursor cursor = client.watch(query)) {
      assertInstanceOf(WatchSignal.Opened.class, cursor.next(Duration.ofSeconds(10)).get());
      Polling.await(() -> fake.calls() >= calls + 2, "the client opens another stream");
      fake.muteWatches(false);
      assertInstanceOf(WatchSignal.Progress.class, cursor.next(Duration.ofSeconds(10)).get());
    }
  }

  @Test
  void aWatchEndsWhenItIsClosed() {
    WatchHandle watch =
        client.watch(WatchQuery.of(KeyRange.key("a")).from(1), new Recorder(), Runnable::run);
    assertEquals(0, watch.opened().join());
    watch.close();
    WatchCursor cursor = client.watch(WatchQuery.key("a"));
    cursor.close();
    Polling.await(cursor::isEnded, "the cursor has ended");
  }
}
