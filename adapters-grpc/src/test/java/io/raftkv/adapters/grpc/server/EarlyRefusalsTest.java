package io.raftkv.adapters.grpc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.raftkv.adapters.grpc.call.UnaryResponder;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.application.problem.Problems;
import io.raftkv.protocol.v1.GetRequest;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.testkit.ScriptedLog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The refusals at the level of HTTP/2, as gRPC's client sees them. */
final class EarlyRefusalsTest {
  private final StatusRuntimeException overloaded =
      UnaryResponder.error(Problems.of(Refusal.OVERLOADED));
  private static final int CALLS = 400;
  private static final PutRequest PUT =
      PutRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("a"))
          .setValue(ByteString.copyFrom(new byte[100_000]))
          .build();

  private final Queue<String> observed = new ConcurrentLinkedQueue<>();
  private final ServerSockets sockets = new ServerSockets("test", 10);
  private final EarlyRefusals early =
      new EarlyRefusals(
          sockets, (method, code, _) -> observed.add(method + " " + code), () -> overloaded);
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final Server server;

  /**
   * Starts a server that implements no method, and reports each call as an excess of impatient
   * calls.
   */
  EarlyRefusalsTest() throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .addService(new KVGrpc.KVImplBase() {})
            .intercept(
                new ServerInterceptor() {
                  @Override
                  public <Q, R> ServerCall.Listener<Q> interceptCall(
                      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                    early.refused(
                        call.getAttributes(), "method", left -> left < TimeUnit.HOURS.toNanos(1));
                    return next.startCall(call, headers);
                  }
                });
    sockets.addTo(builder, new GrpcServer.Port("", 0, "", false, (_, _) -> {}));
    server = builder.build().start();
  }

  @AfterEach
  void stop() throws InterruptedException {
    channels.forEach(ManagedChannel::shutdownNow);
    server.shutdownNow().awaitTermination();
    sockets.close();
  }

  private KVGrpc.KVBlockingStub connect() {
    channels.add(
        NettyChannelBuilder.forAddress(server.getListenSockets().getFirst())
            .usePlaintext()
            .build());
    return KVGrpc.newBlockingStub(channels.getLast()).withDeadlineAfter(1, TimeUnit.MINUTES);
  }

  private StatusRuntimeException untilRefused(KVGrpc.KVBlockingStub kv) {
    StatusRuntimeException error;
    do {
      error = assertThrows(StatusRuntimeException.class, () -> kv.put(PUT));
    } while (error.getStatus().getCode() == Status.Code.UNIMPLEMENTED);
    assertEquals(overloaded.getMessage(), error.getMessage());
    return error;
  }

  private static void assertPasses(Executable call) {
    assertEquals(
        Status.Code.UNIMPLEMENTED,
        assertThrows(StatusRuntimeException.class, call).getStatus().getCode());
  }

  @Test
  void aRefusalHasTheDetailsOfTheUsualErrorAndIsCounted() {
    StatusRuntimeException error = untilRefused(connect());
    assertEquals("UNAVAILABLE overloaded", ServedCalls.codes(error));
    assertTrue(String.valueOf(error.getTrailers()).contains("grpc-retry-pushback-ms=200"));
    assertEquals(List.of("method UNAVAILABLE"), List.copyOf(observed));
  }

  @Test
  void otherConnectionsMethodsCallersAndDeadlinesPass() {
    var kv = connect();
    var _ = untilRefused(kv);
    assertPasses(() -> kv.withDeadline(null).put(PUT));
    assertPasses(() -> kv.withDeadlineAfter(2, TimeUnit.HOURS).put(PUT));
    assertPasses(() -> kv.get(GetRequest.getDefaultInstance()));
    for (String header : List.of("authorization", "x-api-key", "token")) {
      assertPasses(() -> kv.withInterceptors(ServedCalls.with(header, "other")).put(PUT));
    }
    assertPasses(() -> connect().put(PUT));
  }

  @Test
  void unreadBodiesLeaveTheConnectionItsWindow() {
    var kv = connect();
    for (int i = 0; i < 50; i++) {
      var _ = untilRefused(kv);
    }
    assertPasses(() -> kv.withDeadline(null).put(PUT));
  }

  @ParameterizedTest
  @CsvSource({
    "7n, PT0.000000007S",
    "7u, PT0.000007S",
    "70m, PT0.07S",
    "7S, PT7S",
    "7M, PT7M",
    "7H, PT7H"
  })
  void readsEachUnitOfATimeout(String header, Duration time) {
    assertEquals(time.toNanos(), EarlyRefusals.nanosOf(header));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "S", "7", "7s", "1.5S", "99999999H"})
  void anyOtherTimeoutIsEndless(String header) {
    assertEquals(Long.MAX_VALUE, EarlyRefusals.nanosOf(header));
  }

  @Test
  void anEndpointRefusesALastingExcessBeforeItHasARequestId() throws Exception {
    // With less memory the puts would wait for turns, where they are shed with their request ids.
    try (ServedCalls served = new ServedCalls(false, RateLimiter.NONE, null, 1 << 30)) {
      var kv = KVGrpc.newFutureStub(served.channel);
      PutRequest put = PUT.toBuilder().setValue(PUT.getValue().substring(0, 4_000)).build();
      // Each call that ends is replaced at once. A wait for the oldest one would let the queue
      // drain.
      BlockingQueue<Future<?>> ended = new LinkedBlockingQueue<>();
      Deadline end = Deadline.after(30, TimeUnit.SECONDS);
      String trailers = "";
      for (int sent = 0;
          !trailers.contains("retry-after") || trailers.contains("x-request-id");
          sent++) {
        assertFalse(end.isExpired(), trailers);
        if (sent % CALLS == 0) {
          passOneBatch(served.log);
        }
        var call = kv.withDeadlineAfter(400, TimeUnit.MILLISECONDS).put(put);
        call.addListener(() -> ended.add(call), Runnable::run);
        trailers = sent < CALLS ? "" : trailersOf(ended.take());
      }
    }
  }

  /** Keeps a log slow. Before a stopped one, group commit would fill, and no queue would form. */
  private static void passOneBatch(ScriptedLog log) {
    CompletableFuture<Void> earlier = log.held;
    log.held = new CompletableFuture<>();
    if (earlier != null) {
      earlier.complete(null);
    }
  }

  private static String trailersOf(Future<?> ended) throws InterruptedException {
    try {
      var _ = ended.get();
      return "";
    } catch (ExecutionException e) {
      return String.valueOf(Status.trailersFromThrowable(e));
    }
  }
}
