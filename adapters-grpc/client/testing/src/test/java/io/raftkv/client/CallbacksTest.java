package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.testing.FakeRaftKv;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client's own work never waits for the application's executor or callbacks. */
final class CallbacksTest {
  private final FakeRaftKv store = FakeRaftKv.start();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();

  @AfterEach
  void close() {
    released.complete(true);
    store.close();
  }

  private Executor executor(String kind) {
    return switch (kind) {
      case "drops" -> task -> {};
      case "blocks" -> task -> released.join();
      case "rejects" ->
          task -> {
            throw new RejectedExecutionException();
          };
      default -> Runnable::run;
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"drops", "blocks", "rejects", "runs at once"})
  void callsEndAndLeasesLiveWhateverTheExecutorDoes(String kind) throws Exception {
    try (RaftKvClient client = store.clientBuilder().executor(executor(kind)).build();
        Lease lease = client.leases().open(Duration.ofSeconds(1))) {
      client
          .watch(WatchQuery.key("a"), changes -> released.join())
          .opened()
          .get(20, TimeUnit.SECONDS);
      store.failNext(1); // so that the callback is there before the response
      CompletableFuture<Written> put = client.async().put("a", "1");
      Thread caller = Thread.currentThread();
      var _ =
          put.thenRun(
              () -> released.complete(Thread.currentThread().equals(caller) || released.join()));
      assertEquals(1, put.get(20, TimeUnit.SECONDS).version());
      assertTrue(put.isDone());

      long calls = store.calls();
      Polling.await(() -> store.calls() >= calls + 2, "the lease is renewed");
      assertTrue(lease.isAlive());
      store.silenceNextAnswers(1_000);
      BlockingKv hurried = client.withDeadline(Duration.ofMillis(50));
      assertEquals(
          "deadline_exceeded",
          assertThrows(RaftKvException.class, () -> hurried.put("b", "")).code());
      store.silenceNextAnswers(0);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"rejects", "runs at once"})
  void noCallbackRunsOnTheThreadOfTheResponses(String kind) throws Exception {
    try (RaftKvClient client = store.clientBuilder().executor(executor(kind)).build()) {
      for (int i = 0; i < 200; i++) {
        CompletableFuture<String> thread =
            CompletableFuture.allOf(client.async().put("a", "1"), client.async().get("a"))
                .thenApply(both -> Thread.currentThread().getName());
        assertFalse(thread.get(20, TimeUnit.SECONDS).endsWith("-events"));
      }
    }
  }

  @Test
  void aFutureKeepsItsOtherWaysToEnd() {
    try (RaftKvClient client = store.client()) {
      store.silenceNextAnswers(2);
      CompletableFuture<Written> late =
          client.async().put("a", "1").orTimeout(1, TimeUnit.MILLISECONDS);
      assertInstanceOf(
          TimeoutException.class, assertThrows(CompletionException.class, late::join).getCause());
      CompletableFuture<Written> cancelled = client.async().put("a", "1");
      CompletableFuture<Long> version = cancelled.thenApply(Written::version);
      assertTrue(cancelled.cancel(false) && cancelled.isCancelled());
      assertThrows(CancellationException.class, cancelled::join);
      assertThrows(CompletionException.class, version::join);
    }
  }

  @Test
  void closingReleasesLocksButLeavesOtherLeases() {
    try (RaftKvClient other = store.client()) {
      HeldLock held;
      Lease lease;
      try (RaftKvClient client = store.client()) {
        held = client.lock("job").acquire();
        lease = client.leases().open(Duration.ofMinutes(1));
      }
      assertFalse(held.isHeld());
      assertEquals("client_closed", held.lost().join().code());
      assertEquals(List.of(), other.lock("job").contenders());
      assertTrue(other.leases().show(lease.id()).isPresent());
    }
  }

  @Test
  void aRestartingWatchOutlastsAListenerThatThrows() throws InterruptedException {
    BlockingQueue<Integer> sizes = new LinkedBlockingQueue<>();
    WatchListener listener =
        new WatchListener() {
          @Override
          public void initial(WatchSignal.Initial keys) {
            sizes.add(keys.entries().size());
          }

          @Override
          public void changes(WatchSignal.Changes changes) {
            throw new IllegalStateException("of a test");
          }
        };
    Duration soon = Duration.ofMillis(1);
    try (RaftKvClient client =
            store.clientBuilder().retry(RetryPolicy.DEFAULT.backoff(soon, soon)).build();
        WatchHandle watch =
            client.watch(WatchQuery.prefix("").withInitial().restarting(), listener)) {
      assertEquals(0, sizes.poll(20, TimeUnit.SECONDS));
      client.put("a", "1");
      assertEquals(1, sizes.poll(20, TimeUnit.SECONDS));
      assertFalse(watch.done().isDone());
    }
  }

  @Test
  void aCampaignOutlastsTheDeadlineOfItsCalls() {
    try (RaftKvClient client =
        store.clientBuilder().retry(RetryPolicy.DEFAULT.maxAttempts(1)).build()) {
      store.failNext(3);
      assertTrue(client.election("web").campaign("a").isHeld());
    }
  }
}
