package io.raftkv.adapters.grpc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.raftkv.adapters.grpc.call.UnaryResponder;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.PutResponse;
import io.raftkv.testkit.time.RealTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The memory that request messages take while they arrive. */
final class RequestMemoryTest {
  @Test
  void withoutMemoryOnlySmallRequestsAreServed() throws IOException {
    try (ServedCalls served = new ServedCalls()) {
      assertTrue(served.requests.take(16 << 20));
      var kv = KVGrpc.newBlockingStub(served.channel);
      PutRequest small = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
      PutRequest large = small.toBuilder().setValue(ByteString.copyFrom(new byte[9_000])).build();
      assertEquals(
          "UNAVAILABLE overloaded",
          ServedCalls.codes(assertThrows(StatusRuntimeException.class, () -> kv.put(large))));
      assertEquals(1, kv.put(small).getRevision());
    }
  }

  @Test
  void aMessageThatStallsLosesItsMemoryAndItsHandlerIsCancelled() throws Exception {
    ByteBudget budget = new ByteBudget(1 << 20, 3 << 20, RealTime.SCHEDULER);
    RequestMemory memory =
        new RequestMemory(budget, 1 << 20, Duration.ofMillis(1), _ -> false, UnaryResponder::error);
    ServerStreamTracer tracer = memory.newServerStreamTracer("Put", new Metadata());
    ClosableCall call = new ClosableCall();
    AtomicBoolean isCancelled = new AtomicBoolean();
    ServerCall.Listener<PutRequest> handler =
        new ServerCall.Listener<>() {
          @Override
          public void onCancel() {
            isCancelled.set(true);
          }
        };
    ServerCall.Listener<PutRequest> listener =
        tracer
            .filterContext(Context.ROOT)
            .call(() -> memory.interceptCall(call, new Metadata(), (_, _) -> handler));

    tracer.inboundWireSize(100_000);

    assertEquals("UNAVAILABLE request_timeout", call.closed.get(10, TimeUnit.SECONDS));
    assertEquals(0, budget.taken());
    listener.onComplete();
    assertTrue(isCancelled.get());
  }

  /** The call keeps its message, and no handler acts, until the client has ended its request. */
  @ParameterizedTest
  @ValueSource(ints = {100, 100_000})
  void aWholeMessageWithoutTheEndOfItsRequestLosesItsMemory(int wireBytes) throws Exception {
    ByteBudget budget = new ByteBudget(1 << 20, 3 << 20, RealTime.SCHEDULER);
    RequestMemory memory =
        new RequestMemory(
            budget, 1 << 20, Duration.ofMillis(100), _ -> false, UnaryResponder::error);
    ServerStreamTracer tracer = memory.newServerStreamTracer("Put", new Metadata());
    ClosableCall call = new ClosableCall();
    ServerCall.Listener<PutRequest> handler = new ServerCall.Listener<>() {};
    ServerCall.Listener<PutRequest> listener =
        tracer
            .filterContext(Context.ROOT)
            .call(() -> memory.interceptCall(call, new Metadata(), (_, _) -> handler));

    tracer.inboundWireSize(wireBytes);
    tracer.inboundMessageRead(0, wireBytes, -1);
    tracer.inboundUncompressedSize(100_000);
    listener.onMessage(PutRequest.getDefaultInstance());

    assertEquals("UNAVAILABLE request_timeout", call.closed.get(10, TimeUnit.SECONDS));
    assertEquals(0, budget.taken());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAShortCallKeepsItsMemoryUntilItEnds(boolean isLongLived) throws Exception {
    ByteBudget budget = new ByteBudget(1 << 20, 3 << 20, RealTime.SCHEDULER);
    RequestMemory memory =
        new RequestMemory(
            budget, 1 << 20, Duration.ofHours(1), _ -> isLongLived, UnaryResponder::error);
    ServerStreamTracer tracer = memory.newServerStreamTracer("Put", new Metadata());
    ClosableCall call = new ClosableCall();
    ServerCall.Listener<PutRequest> handler = new ServerCall.Listener<>() {};
    ServerCall.Listener<PutRequest> listener =
        tracer
            .filterContext(Context.ROOT)
            .call(() -> memory.interceptCall(call, new Metadata(), (_, _) -> handler));

    tracer.inboundWireSize(100_000);
    listener.onHalfClose();
    assertEquals(isLongLived ? 0 : 100_000, budget.taken());
    tracer.streamClosed(Status.OK);
    assertEquals(0, budget.taken());
  }

  @Test
  void aWatchKeepsNoMemoryOnceItHasBegun() throws IOException {
    try (ServedCalls served = new ServedCalls()) {
      var kv = KVGrpc.newBlockingStub(served.channel);
      var padding =
          UnknownFieldSet.Field.newBuilder()
              .addLengthDelimited(ByteString.copyFrom(new byte[100_000]));
      var padded =
          HealthCheckRequest.newBuilder()
              .setUnknownFields(UnknownFieldSet.newBuilder().addField(99, padding.build()).build());
      assertTrue(HealthGrpc.newBlockingStub(served.channel).watch(padded.build()).hasNext());
      // The connection's thread has left the watch's handler once it responds to another call.
      var _ = kv.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
      assertEquals(0, served.requests.taken());
    }
  }

  private static final class ClosableCall extends ServerCall<PutRequest, PutResponse> {
    final CompletableFuture<String> closed = new CompletableFuture<>();

    @Override
    public void close(Status status, Metadata trailers) {
      closed.complete(ServedCalls.codes(status.asRuntimeException(trailers)));
    }

    @Override
    public MethodDescriptor<PutRequest, PutResponse> getMethodDescriptor() {
      return KVGrpc.getPutMethod();
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(PutResponse message) {}
  }

  @Test
  void oneConnectionLeavesMemoryForOthers() throws Exception {
    ByteBudget budget = new ByteBudget(1_000_000, 3 * 1_000_000, RealTime.SCHEDULER);
    RequestMemory memory =
        new RequestMemory(budget, 1 << 20, Duration.ofHours(1), _ -> false, UnaryResponder::error);
    for (int round = 0; round < 2; round++) {
      List<ServerStreamTracer> open = new ArrayList<>();
      for (int i = 0; i < 120; i++) {
        ServerStreamTracer tracer = memory.newServerStreamTracer("Put", new Metadata());
        ServerCall.Listener<PutRequest> handler = new ServerCall.Listener<>() {};
        var _ =
            tracer
                .filterContext(Context.ROOT)
                .call(
                    () ->
                        memory.interceptCall(
                            new ClosableCall(), new Metadata(), (_, _) -> handler));
        tracer.inboundWireSize(10_000);
        open.add(tracer);
      }
      assertEquals(660_000, budget.taken());
      open.forEach(tracer -> tracer.streamClosed(Status.OK));
    }
  }
}
