package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.GrpcEndpoint;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.PutEachRequest;
import io.raftkv.protocol.v1.PutEachResponse;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.PutResponse;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Puts that a busy client sends together. The tests hold its threads until all puts have begun. */
final class SharedPutsTest {
  private static final int PUTS = 30;

  /** The puts that go alone, since too few writes are under way. */
  private static final int ALONE = 7;

  /** A time so long that the puts of a test have about the same, however slowly they begin. */
  private static final Duration TIMEOUT = RaftKvClientBuilder.DEADLINE_MAX;

  private final RealServer server = new RealServer();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private @Nullable ClientCore core;

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
    server.close();
  }

  private RaftKvClient connect() throws IOException {
    GrpcEndpoint endpoint = server.open();
    opened.add(() -> RealServer.stop(endpoint));
    return connect(RealServer.name(endpoint));
  }

  private RaftKvClient connect(Stub stub) throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Server other = NettyServerBuilder.forAddress(address).addService(stub).build().start();
    opened.add(other::shutdownNow);
    return connect("127.0.0.1:" + other.getPort());
  }

  private RaftKvClient connect(String endpoint) {
    RaftKvClient client =
        RaftKvClient.builder()
            .endpoints(endpoint)
            .deadline(TIMEOUT)
            .retry(RetryPolicy.DEFAULT.attemptTimeout(TIMEOUT))
            .build();
    opened.add(client);
    core = coreOf(client);
    client.put("connected", "");
    // A channel may report its state only after it has served the first call.
    ManagedChannel channel = core.endpoints().all().getFirst().channel();
    CompletableFuture<Void> ready = new CompletableFuture<>();
    channel.notifyWhenStateChanged(ConnectivityState.CONNECTING, () -> ready.complete(null));
    ready.join();
    return client;
  }

  static ClientCore coreOf(RaftKvClient client) {
    try {
      Field field = RaftKvClient.class.getDeclaredField("core");
      field.setAccessible(true);
      return (ClientCore) field.get(client);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  private <T> List<CompletableFuture<T>> atOnce(IntFunction<CompletableFuture<T>> put) {
    CompletableFuture<?> threadsRun = new CompletableFuture<>();
    Objects.requireNonNull(core).threads().execute(threadsRun::join);
    List<CompletableFuture<T>> puts = IntStream.range(0, PUTS).mapToObj(put).toList();
    threadsRun.complete(null);
    return puts;
  }

  private long sharedCalls() {
    return server.calls.stream().filter(call -> call.endsWith("/PutEach")).count();
  }

  @Test
  void putsOfOneCallHaveTheirOwnOutcomes() throws IOException {
    RaftKvClient client = connect();
    List<CompletableFuture<Conditional<Written>>> puts =
        atOnce(
            i ->
                client
                    .async()
                    .putIf(i == 20 ? "connected" : "k" + i, "v" + i, Precondition.absent()));
    for (int i = 0; i < PUTS; i++) {
      if (i == 20) {
        assertEquals(new Conditional.NotMet<>(1, 1), puts.get(i).join());
      } else {
        Conditional<Written> outcome = puts.get(i).join();
        Entry entry = client.get("k" + i).orElseThrow();
        assertEquals("v" + i, entry.utf8());
        assertEquals(new Conditional.Applied<>(new Written(entry.modRevision(), 1)), outcome);
      }
    }
    assertEquals(1, sharedCalls());
  }

  @Test
  void aFailureNamesItsCauseAndConcernsOnlyItsPut() throws IOException {
    RaftKvClient client = connect();
    ByteSequence key = ByteSequence.utf8("k");
    List<CompletableFuture<Written>> puts =
        atOnce(i -> i == 20 ? client.async().put(key, key, 99) : client.async().put(key, key));
    RaftKvException failure = FutureFailures.of(puts.get(20));
    assertEquals("lease_not_found", failure.code());
    assertEquals(Outcome.NOT_DONE, failure.outcome());
    assertEquals(1, sharedCalls());
    puts.forEach(put -> put.exceptionally(_ -> new Written(0, 0)).join());
    assertEquals(PUTS - 1, client.get(key).orElseThrow().version());
  }

  @Test
  void refusedPutsAreRepeatedAndAppliedOnce() throws IOException {
    RaftKvClient client = connect();
    server.log.appendReply = new AppendReply.Refused(Refusal.NO_LEADER);
    List<CompletableFuture<Written>> puts = atOnce(_ -> client.async().put("k", "v"));
    Polling.await(() -> sharedCalls() == 1, "the shared call has ended");
    server.log.appendReply = null;
    assertEquals(PUTS, puts.stream().map(put -> put.join().version()).distinct().count());
    assertEquals(PUTS, client.get("k").orElseThrow().version());
  }

  @Test
  void aCallbackThatBlocksHoldsUpNoOtherPut() throws Exception {
    RaftKvClient client = connect();
    CountDownLatch all = new CountDownLatch(PUTS);
    List<CompletableFuture<Boolean>> puts =
        atOnce(_ -> client.async().put("k", "v").thenApply(_ -> arriveAndAwait(all)));
    assertTrue(puts.stream().allMatch(CompletableFuture::join));
  }

  private static boolean arriveAndAwait(CountDownLatch all) {
    all.countDown();
    try {
      return all.await(20, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void putsThatCallbacksBeginAreAppliedOnceWithTheClientsOwnThreads() throws IOException {
    GrpcEndpoint endpoint = server.open();
    opened.add(() -> RealServer.stop(endpoint));
    try (RaftKvClient client = RaftKvClient.connect(RealServer.name(endpoint))) {
      List<CompletableFuture<Written>> chains = new ArrayList<>();
      for (int i = 0; i < PUTS; i++) {
        CompletableFuture<Written> chain = client.async().put("k", "v");
        for (int next = 1; next < 20; next++) {
          chain = chain.thenCompose(_ -> client.async().put("k", "v"));
        }
        chains.add(chain);
      }
      chains.forEach(CompletableFuture::join);
      assertEquals(PUTS * 20, client.get("k").orElseThrow().version());
    }
  }

  @Test
  void aPutThatIsCancelledWhileItWaitsIsNotSent() throws IOException {
    RaftKvClient client = connect();
    List<CompletableFuture<Written>> puts =
        atOnce(
            i -> {
              CompletableFuture<Written> put = client.async().put("k" + i, "v");
              if (i == 20) {
                put.cancel(false);
              }
              return put;
            });
    puts.getLast().join();
    assertEquals(Optional.empty(), client.get("k20"));
  }

  @Test
  void putsOfAChangeAndLargePutsGoAlone() throws IOException {
    RaftKvClient client = connect();
    AsyncKv labelled = client.async().withMessage("why");
    atOnce(_ -> labelled.put("k", "v")).forEach(CompletableFuture::join);
    atOnce(_ -> client.async().put("k", "v".repeat(3_000))).forEach(CompletableFuture::join);
    assertEquals(0, sharedCalls());
  }

  @Test
  void aCallCarriesEightKibibytesAtMost() throws IOException {
    RaftKvClient client = connect();
    atOnce(_ -> client.async().put("k", "v".repeat(1_900))).forEach(CompletableFuture::join);
    assertEquals(Math.ceilDiv(PUTS - ALONE, 4), sharedCalls());
  }

  @Test
  void putsWithOtherDeadlinesShareAnotherCall() throws IOException {
    RaftKvClient client = connect();
    AsyncKv sooner = client.async().withDeadline(TIMEOUT.dividedBy(2));
    atOnce(i -> (i < 20 ? client.async() : sooner).put("k", "v")).forEach(CompletableFuture::join);
    assertEquals(2, sharedCalls());
  }

  @Test
  void aResponseWithTooFewResultsConfirmsNoPut() throws IOException {
    Stub faulty = new Stub(Status.OK);
    RaftKvClient client = connect(faulty);
    faulty.refuses = true;
    List<CompletableFuture<Written>> puts = atOnce(_ -> client.async().put("k", "v"));
    puts.subList(ALONE, PUTS)
        .forEach(put -> assertEquals(Outcome.UNKNOWN, FutureFailures.of(put).outcome()));
  }

  @Test
  void aServerWithoutTheMethodIsAskedOnce() throws IOException {
    Stub old = new Stub(Status.UNIMPLEMENTED);
    RaftKvClient client = connect(old);
    for (int round = 0; round < 2; round++) {
      atOnce(_ -> client.async().put("k", "v")).forEach(CompletableFuture::join);
    }
    assertEquals(PUTS - ALONE, old.shared.get());
    assertEquals(1 + 2 * PUTS, old.alone.get());
  }

  @Test
  void theLossOfACallLeavesTheOutcomesOfItsPutsUnknown() throws IOException {
    Stub proxy = new Stub(Status.UNAVAILABLE);
    RaftKvClient client = connect(proxy);
    proxy.refuses = true;
    List<Outcome> outcomes =
        atOnce(_ -> client.async().put("k", "v")).stream()
            .map(put -> FutureFailures.of(put).outcome())
            .toList();
    assertEquals(
        IntStream.range(0, PUTS)
            .mapToObj(i -> i < ALONE ? Outcome.NOT_DONE : Outcome.UNKNOWN)
            .toList(),
        outcomes);
  }

  /** A server that fails every shared call, and counts the puts that arrive in both ways. */
  private static final class Stub extends KVGrpc.KVImplBase {
    private final Status ofSharedCalls;
    private final AtomicInteger shared = new AtomicInteger();
    private final AtomicInteger alone = new AtomicInteger();
    private volatile boolean refuses;

    Stub(Status ofSharedCalls) {
      this.ofSharedCalls = ofSharedCalls;
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> client) {
      alone.incrementAndGet();
      if (refuses) {
        client.onError(Status.FAILED_PRECONDITION.asException());
      } else {
        client.onNext(PutResponse.newBuilder().setRevision(1).setVersion(1).build());
        client.onCompleted();
      }
    }

    @Override
    public void putEach(PutEachRequest request, StreamObserver<PutEachResponse> client) {
      shared.addAndGet(request.getPutsCount());
      if (ofSharedCalls.isOk()) { // with one result only
        var done = PutEachResponse.Result.newBuilder().setDone(PutResponse.getDefaultInstance());
        client.onNext(PutEachResponse.newBuilder().addResults(done).build());
        client.onCompleted();
      } else {
        client.onError(ofSharedCalls.asException());
      }
    }
  }
}
