package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.GrpcEndpoint;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.MultiplexRequest;
import io.raftkv.protocol.v1.MultiplexResponse;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.PutResponse;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The small calls of a busy client, which streams carry. */
final class CallStreamsTest {
  private static final int PUTS = 30;

  private final RealServer server = new RealServer();
  private final List<AutoCloseable> opened = new ArrayList<>();

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
    server.close();
  }

  private GrpcEndpoint open() throws IOException {
    GrpcEndpoint endpoint = server.open();
    opened.add(() -> RealServer.stop(endpoint));
    return endpoint;
  }

  private RaftKvClient connect(Stub stub, RetryPolicy retry) throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Server other = NettyServerBuilder.forAddress(address).addService(stub).build().start();
    opened.add(other::shutdownNow);
    RaftKvClient client =
        RaftKvClient.builder().endpoints("127.0.0.1:" + other.getPort()).retry(retry).build();
    opened.add(client);
    return client;
  }

  private RaftKvClient connect(GrpcEndpoint endpoint) {
    RaftKvClient client = RaftKvClient.connect(RealServer.name(endpoint));
    opened.add(client);
    return busy(client);
  }

  /** Returns the client once it has a stream. Its calls go alone while the stream is opened. */
  private static RaftKvClient busy(RaftKvClient client) {
    Polling.await(
        () -> {
          if (streams(client).isOpen()) {
            return true;
          }
          IntStream.range(0, CallStreams.CALLS_BEFORE_STREAM)
              .mapToObj(_ -> client.async().put("connected", ""))
              .toList()
              .forEach(CompletableFuture::join);
          return false;
        },
        "a stream is open");
    return client;
  }

  private static CallStreams streams(RaftKvClient client) {
    return coreOf(client).endpoints().all().getFirst().streams();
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

  /** Holds the client's thread until all calls have begun. */
  private static <T> List<CompletableFuture<T>> atOnce(
      RaftKvClient client, IntFunction<CompletableFuture<T>> call) {
    CompletableFuture<?> threadsRun = new CompletableFuture<>();
    coreOf(client).threads().execute(threadsRun::join);
    List<CompletableFuture<T>> calls = IntStream.range(0, PUTS).mapToObj(call).toList();
    threadsRun.complete(null);
    return calls;
  }

  @Test
  void eachCallHasItsOwnOutcome() throws IOException {
    RaftKvClient client = connect(open());
    client.put("k20", "old");
    List<CompletableFuture<Conditional<Written>>> puts =
        atOnce(client, i -> client.async().putIf("k" + i, "v" + i, Precondition.absent()));
    for (int i = 0; i < PUTS; i++) {
      Conditional<Written> outcome = puts.get(i).join();
      Entry entry = client.get("k" + i).orElseThrow();
      assertEquals(i == 20 ? "old" : "v" + i, entry.utf8());
      assertEquals(
          i == 20
              ? new Conditional.NotMet<>(1, entry.modRevision())
              : new Conditional.Applied<>(new Written(entry.modRevision(), 1)),
          outcome);
    }
  }

  @Test
  void aFailureNamesItsCauseAndConcernsOnlyItsCall() throws IOException {
    RaftKvClient client = connect(open());
    ByteSequence key = ByteSequence.utf8("k");
    List<CompletableFuture<Written>> puts =
        atOnce(
            client, i -> i == 20 ? client.async().put(key, key, 99) : client.async().put(key, key));
    RaftKvException failure = FutureFailures.of(puts.get(20));
    assertEquals("lease_not_found", failure.code());
    assertEquals(Outcome.NOT_DONE, failure.outcome());
    puts.forEach(put -> put.exceptionally(_ -> new Written(0, 0)).join());
    assertEquals(PUTS - 1, client.get(key).orElseThrow().version());
  }

  @Test
  void refusedPutsAreRepeatedAndAppliedOnce() throws IOException {
    RaftKvClient client = connect(open());
    server.log.appendReply = new AppendReply.Refused(Refusal.NO_LEADER);
    List<CompletableFuture<Written>> puts = atOnce(client, _ -> client.async().put("k", "v"));
    Polling.await(() -> !streams(client).isOpen(), "the client has left the stream");
    server.log.appendReply = null;
    assertEquals(PUTS, puts.stream().map(put -> put.join().version()).distinct().count());
    assertEquals(PUTS, client.get("k").orElseThrow().version());
  }

  @Test
  void aCallbackThatBlocksHoldsUpNoOtherCall() throws IOException {
    RaftKvClient client = connect(open());
    CountDownLatch all = new CountDownLatch(PUTS);
    List<CompletableFuture<Boolean>> puts =
        atOnce(client, _ -> client.async().put("k", "v").thenApply(_ -> arriveAndAwait(all)));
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
  void putsThatCallbacksBeginAreAppliedOnce() throws IOException {
    RaftKvClient client = connect(open());
    List<CompletableFuture<Written>> chains = new ArrayList<>();
    for (int i = 0; i < 4 * PUTS; i++) { // more than one stream has room for
      CompletableFuture<Written> chain = client.async().put("k", "v");
      for (int next = 1; next < 20; next++) {
        chain = chain.thenCompose(_ -> client.async().put("k", "v"));
      }
      chains.add(chain);
    }
    chains.forEach(CompletableFuture::join);
    assertEquals(4 * PUTS * 20, client.get("k").orElseThrow().version());
  }

  @Test
  void aPutThatIsCancelledBeforeItIsSentIsNotApplied() throws IOException {
    RaftKvClient client = connect(open());
    List<CompletableFuture<Written>> puts =
        atOnce(
            client,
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
  void aLargeValueIsReadByACallOfItsOwn() throws IOException {
    RaftKvClient client = connect(open());
    String value = "v".repeat(200_000);
    client.put("k", value);
    assertEquals(value, busy(client).get("k").orElseThrow().utf8());
    assertEquals(value, client.get("k").orElseThrow().utf8());
    Polling.await(
        () -> server.calls.stream().filter(call -> call.endsWith("/Get")).count() == 3,
        "only the first was made twice");
  }

  @Test
  void aServerThatStopsAnswersTheCallsUnderWay() throws Exception {
    GrpcEndpoint endpoint = open();
    RaftKvClient client = connect(endpoint);
    CompletableFuture<Void> held = new CompletableFuture<>();
    server.log.held = held;
    long before = server.live.store().statistics().revision();
    CompletableFuture<Written> put = client.async().put("k", "v");
    Polling.await(
        () -> server.live.store().statistics().revision() > before, "the put is in the log");
    endpoint.drain();
    held.complete(null);
    assertEquals(1, put.join().version());
    assertTrue(endpoint.stop(Duration.ofSeconds(20)));
  }

  @Test
  void aCallEndsAtItsOwnDeadlineAndTellsTheServer() throws IOException {
    Stub silent = new Stub((_, _) -> {});
    RaftKvClient client = busy(connect(silent, RetryPolicy.NONE));
    CompletableFuture<Written> patient =
        client.async().withDeadline(Duration.ofMinutes(1)).put("k", "v");
    RaftKvException failure =
        FutureFailures.of(client.async().withDeadline(Duration.ofMillis(50)).put("k", "v"));
    assertEquals(RaftKvException.DEADLINE_EXCEEDED, failure.code());
    assertEquals(Outcome.UNKNOWN, failure.outcome());
    Polling.await(() -> silent.cancelled.get() == 1, "the server knows");
    assertFalse(patient.isDone());
  }

  @Test
  void putsOfAChangeAndLargePutsGoAlone() throws IOException {
    Stub silent = new Stub((_, _) -> {});
    RaftKvClient client = busy(connect(silent, RetryPolicy.NONE));
    client.async().withMessage("why").put("k", "v").join();
    client.put("k", "v".repeat(3_000));
    assertEquals(List.of(), List.copyOf(silent.carried));
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "INVALID_ARGUMENT", "UNAUTHENTICATED", "RESOURCE_EXHAUSTED"})
  void theLossOfAStreamLeavesTheOutcomesOfItsCallsUnknown(Status.Code code) throws IOException {
    Stub broken = new Stub((_, client) -> client.onError(code.toStatus().asException()));
    RaftKvClient client = busy(connect(broken, RetryPolicy.NONE));
    RaftKvException failure = FutureFailures.of(client.async().put("k", "v"));
    assertEquals(RaftKvException.CONNECTION_LOST, failure.code());
    assertEquals(Outcome.UNKNOWN, failure.outcome());
  }

  @Test
  void aLostCallIsRepeatedWithItsRequestId() throws IOException {
    Stub broken = new Stub((_, client) -> client.onError(Status.UNAVAILABLE.asException()));
    busy(connect(broken, RetryPolicy.DEFAULT)).put("k", "v");
    assertEquals(
        PutRequest.parseFrom(broken.carried.element().getRequest()),
        List.copyOf(broken.alone).getLast());
  }

  @Test
  void aCallThatAStreamHasNotBegunGoesAloneWithoutARetry() throws IOException {
    Stub stopping = new Stub((_, client) -> client.onCompleted());
    assertEquals(1, busy(connect(stopping, RetryPolicy.NONE)).put("k", "v").version());
    assertEquals(1, stopping.carried.size());
  }

  @Test
  void aResultWithoutAnOutcomeConfirmsNoPut() throws IOException {
    Stub faulty =
        new Stub(
            (call, client) ->
                client.onNext(
                    MultiplexResponse.newBuilder()
                        .addResults(MultiplexResponse.Result.newBuilder().setId(call.getId()))
                        .build()));
    RaftKvClient client = busy(connect(faulty, RetryPolicy.NONE));
    assertEquals(Outcome.UNKNOWN, FutureFailures.of(client.async().put("k", "v")).outcome());
  }

  @Test
  void aServerWithoutTheMethodGetsEachCallAloneAndIsSeldomAsked() throws IOException {
    Stub old = new Stub((_, _) -> {});
    old.isOld = true;
    RaftKvClient client = connect(old, RetryPolicy.NONE);
    long began = System.nanoTime();
    for (int round = 0; round < 5; round++) {
      atOnce(client, _ -> client.async().put("k", "v")).forEach(CompletableFuture::join);
    }
    assertEquals(5 * PUTS, old.alone.size());
    Polling.await(() -> old.streams.get() > 0, "it has asked");
    assertTrue(old.streams.get() <= 1 + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began));
  }

  /** A server that answers each put that comes alone, and the carried ones as the test says. */
  private static final class Stub extends KVGrpc.KVImplBase {
    private final BiConsumer<MultiplexRequest.Call, StreamObserver<MultiplexResponse>> onCall;
    private final Queue<MultiplexRequest.Call> carried = new ConcurrentLinkedQueue<>();
    private final Queue<PutRequest> alone = new ConcurrentLinkedQueue<>();
    private final AtomicInteger cancelled = new AtomicInteger();
    private final AtomicInteger streams = new AtomicInteger();
    private volatile boolean isOld;

    Stub(BiConsumer<MultiplexRequest.Call, StreamObserver<MultiplexResponse>> onCall) {
      this.onCall = onCall;
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> client) {
      alone.add(request);
      client.onNext(PutResponse.newBuilder().setRevision(1).setVersion(1).build());
      client.onCompleted();
    }

    @Override
    public StreamObserver<MultiplexRequest> multiplex(StreamObserver<MultiplexResponse> client) {
      streams.incrementAndGet();
      if (isOld) {
        return super.multiplex(client);
      }
      return new StreamObserver<>() {
        @Override
        public void onNext(MultiplexRequest request) {
          if (request.equals(MultiplexRequest.getDefaultInstance())) {
            client.onNext(MultiplexResponse.getDefaultInstance());
          }
          cancelled.addAndGet(request.getCancelledCount());
          request.getCallsList().forEach(call -> serve(call, client));
        }

        @Override
        public void onError(Throwable cancellation) {}

        @Override
        public void onCompleted() {}
      };
    }

    private void serve(MultiplexRequest.Call call, StreamObserver<MultiplexResponse> client) {
      if (call.getRequest().toStringUtf8().contains("connected")) {
        var result = MultiplexResponse.Result.newBuilder().setId(call.getId()).setNotCarried(true);
        client.onNext(MultiplexResponse.newBuilder().addResults(result).build());
      } else {
        carried.add(call);
        onCall.accept(call, client);
      }
    }
  }
}
