package io.raftkv.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.raftkv.adapters.grpc.LocalEndpoint;
import io.raftkv.protocol.local.LocalTransport;
import io.raftkv.protocol.v1.KeyRange;
import io.raftkv.protocol.v1.WatchRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The real services, called within the process. */
final class LocalContractTest extends ClientContract {
  private final RealServer server = new RealServer();
  private final LocalEndpoint endpoint = server.openLocal();
  private final RaftKvClient client = builder().build();

  private RaftKvClientBuilder builder() {
    return RaftKvClient.builder().local(endpoint.transport());
  }

  @Override
  RaftKvClient client() {
    return client;
  }

  @AfterEach
  void stop() throws InterruptedException {
    client.close();
    server.close();
    var _ = endpoint.stop(Duration.ZERO);
  }

  @Test
  void aStaleGetNeedsNoOtherThread() {
    client.put("a", "1");
    try (RaftKvClient alone = builder().executor(_ -> {}).build()) {
      ReadOptions stale = ReadOptions.DEFAULT.consistency(Consistency.STALE);
      assertTrue(alone.async().get(ByteSequence.utf8("a"), stale).isDone());
    }
  }

  @Test
  void aCallbackMayBlockOnAnotherCall() throws Exception {
    var nested = client.async().put("a", "1").thenApply(_ -> client.get("a").orElseThrow());
    assertEquals("1", nested.get(30, SECONDS).utf8());
  }

  @Test
  void aCallWithoutAnAnswerEndsAtItsDeadlineWithAnUnknownOutcome() {
    LocalTransport silent =
        (method, headers, request, nanos, _) ->
            endpoint.transport().start(method, headers, request, nanos, new Sizes());
    try (RaftKvClient waiting = RaftKvClient.builder().local(silent).build()) {
      RaftKvException failure =
          assertThrows(
              RaftKvException.class,
              () -> waiting.withDeadline(Duration.ofMillis(50)).put("a", "1"));
      assertEquals(RaftKvException.DEADLINE_EXCEEDED, failure.code());
      assertEquals(Outcome.UNKNOWN, failure.outcome());
    }
  }

  @Test
  void aLockWhoseLeaseIsLostBeforeTheAnswerIsNotHandedOut() {
    AtomicReference<RaftKvClient> waiter = new AtomicReference<>();
    LocalTransport late =
        (method, headers, request, nanos, listener) -> {
          var call = endpoint.transport().start(method, headers, request, nanos, listener);
          if (method.endsWith("/Lock")) {
            Polling.await(() -> !client.lock("job").contenders().isEmpty(), "the lock is taken");
            client.leases().revoke(client.lock("job").contenders().getFirst().leaseId());
            RaftKvClient own = Objects.requireNonNull(waiter.get());
            Polling.await(() -> !own.recentLosses().isEmpty(), "a renewal has found the loss");
          }
          return call;
        };
    try (RaftKvClient slow = RaftKvClient.builder().local(late).build()) {
      waiter.set(slow);
      Lock lock = slow.lock("job").timeToLive(Duration.ofSeconds(5));
      assertEquals("lease_not_found", assertThrows(RaftKvException.class, lock::acquire).code());
    }
  }

  @Test
  void aWriteWhoseTaskWasLostEndsAndLetsLaterWritesIn() {
    LocalTransport losing = (_, _, _, _, _) -> new IdleCall();
    Duration never = RaftKvClientBuilder.DEADLINE_MAX; // as if the task of the timeout were lost
    RetryPolicy patient = RetryPolicy.DEFAULT.attemptTimeout(never);
    try (RaftKvClient hurt =
        RaftKvClient.builder().local(losing).deadline(never).retry(patient).build()) {
      var lost = hurt.async().put("a", "1");
      ClientCore core = CallStreamsTest.coreOf(hurt);

      core.recover(System.nanoTime() + never.plusMinutes(1).toNanos());

      Throwable why =
          assertThrows(ExecutionException.class, () -> lost.get(30, SECONDS)).getCause();
      assertEquals(Outcome.UNKNOWN, assertInstanceOf(RaftKvException.class, why).outcome());
      assertEquals(0, core.window().weight());
    }
  }

  @Test
  void aWatchPausesWhileItsMessagesAreUnread() throws InterruptedException {
    Sizes sizes = new Sizes();
    LocalTransport.Call watch = watchAll(sizes);
    watch.read(sizes.all.take());
    String large = "x".repeat(100_000);
    client.put("a", large);
    int first = sizes.all.take();
    try (WatchCursor other = client.watch(WatchQuery.key("b").from(1))) {
      client.put("b", large);
      WatchSignal last;
      do {
        last = other.next(Duration.ofSeconds(30)).orElseThrow();
      } while (!(last instanceof WatchSignal.Changes));
    }
    assertEquals(List.of(), List.copyOf(sizes.all));

    watch.read(first);
    assertTrue(sizes.all.take() > large.length());
  }

  @Test
  void aStopRefusesNewCallsAndEndsThoseThatLast() throws InterruptedException {
    Sizes sizes = new Sizes();
    var _ = watchAll(sizes);
    var _ = sizes.all.take();

    assertFalse(endpoint.stop(Duration.ZERO));
    assertEquals(Sizes.END, sizes.all.take());
    try (RaftKvClient once = builder().retry(RetryPolicy.NONE).build()) {
      RaftKvException failure = assertThrows(RaftKvException.class, () -> once.put("a", "1"));
      assertEquals("shutting_down", failure.code());
      assertEquals(Outcome.NOT_DONE, failure.outcome());
    }
  }

  private LocalTransport.Call watchAll(Sizes sizes) {
    KeyRange.Builder all = KeyRange.newBuilder().setPrefix(ByteString.EMPTY);
    byte[] request = WatchRequest.newBuilder().setRange(all).build().toByteArray();
    return endpoint
        .transport()
        .start("raftkv.v1.KV/Watch", List.of(), request, Long.MAX_VALUE, sizes);
  }

  private static final class IdleCall implements LocalTransport.Call {
    @Override
    public void read(int bytes) {}

    @Override
    public void cancel() {}
  }

  /** Notes the size of each message, and the end. */
  private static final class Sizes implements LocalTransport.Listener {
    static final int END = -1;

    final BlockingQueue<Integer> all = new LinkedBlockingQueue<>();

    @Override
    public void onHeaders(List<LocalTransport.Header> headers) {}

    @Override
    public void onMessage(byte[] message) {
      all.add(message.length);
    }

    @Override
    public void onClose(int code, String description, List<LocalTransport.Header> trailers) {
      all.add(END);
    }
  }
}
