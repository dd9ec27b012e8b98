package io.raftkv.adapters.grpc.v1;

import static io.raftkv.adapters.grpc.fixture.ServedCalls.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.rpc.ErrorInfo;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.protocol.v1.AccessGrpc;
import io.raftkv.protocol.v1.AddUserRequest;
import io.raftkv.protocol.v1.CompactRequest;
import io.raftkv.protocol.v1.Consistency;
import io.raftkv.protocol.v1.GetQueueRequest;
import io.raftkv.protocol.v1.GetRequest;
import io.raftkv.protocol.v1.GrantLeaseRequest;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.LeaseGrpc;
import io.raftkv.protocol.v1.LockGrpc;
import io.raftkv.protocol.v1.LockRequest;
import io.raftkv.protocol.v1.LoginRequest;
import io.raftkv.protocol.v1.MultiplexRequest;
import io.raftkv.protocol.v1.MultiplexRequest.Call;
import io.raftkv.protocol.v1.MultiplexResponse;
import io.raftkv.protocol.v1.MultiplexResponse.Result;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.RemoveUserRequest;
import io.raftkv.protocol.v1.Role;
import io.raftkv.testkit.access.AccessUseCases;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Calls that share a stream are treated as if each had come alone. */
final class MultiplexTest {
  private static final ByteString LOCK = ByteString.copyFromUtf8("lock");

  private static Call call(long id, MethodDescriptor<?, ?> method, MessageLite request) {
    return Call.newBuilder()
        .setId(id)
        .setMethod(method.getFullMethodName())
        .setRequest(request.toByteString())
        .build();
  }

  private static PutRequest putOf(String key, int bytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  private static Call put(long id, String key) {
    return call(id, KVGrpc.getPutMethod(), putOf(key, 1));
  }

  private static Call get(long id, String key) {
    var get =
        GetRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setConsistency(Consistency.CONSISTENCY_STALE);
    return call(id, KVGrpc.getGetMethod(), get.build());
  }

  /** A client's side of a stream. */
  private record Stream(BlockingClientCall<MultiplexRequest, MultiplexResponse> call) {
    static Stream of(ServedCalls served) {
      return new Stream(KVGrpc.newBlockingV2Stub(served.channel).multiplex());
    }

    Stream send(Call... calls) throws Exception {
      assertTrue(call.write(MultiplexRequest.newBuilder().addAllCalls(List.of(calls)).build()));
      return this;
    }

    /** Returns so many outcomes, by the ids of their calls. */
    Map<Long, String> outcomes(int count) throws Exception {
      Map<Long, String> outcomes = new TreeMap<>();
      while (outcomes.size() < count) {
        for (Result result : call.read(20, TimeUnit.SECONDS).getResultsList()) {
          outcomes.put(result.getId(), outcome(result));
        }
      }
      return outcomes;
    }

    private static String outcome(Result result) throws Exception {
      if (!result.hasFailure()) {
        return result.hasResponse() ? "done" : "not carried";
      }
      return com.google.rpc.Status.parseFrom(result.getFailure().getDetails())
          .getDetails(0)
          .unpack(ErrorInfo.class)
          .getReason();
    }
  }

  @Test
  void eachCallHasItsOwnResultAndMetrics() throws Exception {
    try (ServedCalls served = new ServedCalls()) {
      Call unreadable =
          put(3, "a").toBuilder().setRequest(ByteString.copyFromUtf8("no message")).build();
      assertEquals(
          Map.of(1L, "done", 2L, "invalid_key", 3L, "invalid_request", 4L, "done"),
          Stream.of(served).send(put(1, "a"), put(2, ""), unreadable, get(4, "a")).outcomes(4));
      String put = "/raftkv.v1.KV/Put ";
      assertEquals(
          List.of(
              "/raftkv.v1.KV/Get OK",
              put + "INVALID_ARGUMENT",
              put + "INVALID_ARGUMENT",
              put + "OK"),
          served.observed.stream().sorted().toList());
    }
  }

  @Test
  void aSlowCallHoldsUpNoOther() throws Exception {
    try (ServedCalls served = new ServedCalls()) {
      CompletableFuture<Void> held = new CompletableFuture<>();
      served.log.held = held;
      Stream stream = Stream.of(served).send(put(1, "a"), get(2, "a")).send(get(3, "a"));
      assertEquals(Map.of(2L, "done", 3L, "done"), stream.outcomes(2));
      held.complete(null);
      assertEquals(Map.of(1L, "done"), stream.outcomes(1));
    }
  }

  @Test
  void otherMethodsAndLargeMessagesAreNotCarried() throws Exception {
    try (ServedCalls served = new ServedCalls()) {
      var _ = KVGrpc.newBlockingStub(served.channel).put(putOf("large", 70_000));
      Stream stream =
          Stream.of(served)
              .send(
                  call(1, KVGrpc.getCompactMethod(), CompactRequest.getDefaultInstance()),
                  call(2, KVGrpc.getPutMethod(), putOf("a", 9_000)),
                  get(3, "large"));
      assertEquals(Collections.nCopies(3, "not carried"), List.copyOf(stream.outcomes(3).values()));
      assertEquals(1, served.live.store().statistics().revision());
      await(() -> served.responseBudget.takenBytes() == 0);
    }
  }

  @Test
  void theRateLimitCountsEachCallOnce() throws Exception {
    AtomicInteger left = new AtomicInteger(2);
    RateLimiter limiter = _ -> left.getAndDecrement() > 0 ? 0 : Duration.ofSeconds(3).toNanos();
    try (ServedCalls served = new ServedCalls(false, limiter, null)) {
      assertEquals(
          Map.of(1L, "done", 2L, "done", 3L, "rate_limited"),
          Stream.of(served).send(put(1, "a"), get(2, "a"), put(3, "a")).outcomes(3));
    }
  }

  @Test
  void eachCallNeedsTheRightsThatItsCallerHasAtThatTime() throws Exception {
    try (ServedCalls served = new ServedCalls(true, RateLimiter.NONE, null)) {
      String password = "long enough for anybody";
      var access = AccessGrpc.newBlockingStub(served.channel);
      var admin = access.withInterceptors(ServedCalls.with("x-api-key", AccessUseCases.ADMIN_KEY));
      var user =
          admin.addUser(
              AddUserRequest.newBuilder()
                  .setName("ann")
                  .setPassword(password)
                  .setRole(Role.ROLE_READ)
                  .addScopes(ByteString.copyFromUtf8("own/"))
                  .build());
      String token =
          access
              .login(LoginRequest.newBuilder().setUsername("ann").setPassword(password).build())
              .getToken();
      Stream ann =
          new Stream(
              KVGrpc.newBlockingV2Stub(served.channel)
                  .withInterceptors(ServedCalls.with("authorization", "Bearer " + token))
                  .multiplex());
      assertEquals(
          Map.of(1L, "done", 2L, "forbidden", 3L, "forbidden"),
          ann.send(get(1, "own/a"), get(2, "other/a"), put(3, "own/a")).outcomes(3));
      var _ =
          admin.removeUser(RemoveUserRequest.newBuilder().setId(user.getUser().getId()).build());
      assertEquals(Map.of(4L, "unauthenticated"), ann.send(get(4, "own/a")).outcomes(1));
      assertEquals(Status.Code.UNAUTHENTICATED, endOf(Stream.of(served)));
    }
  }

  private static Status.Code endOf(Stream stream) {
    return assertThrows(StatusException.class, () -> stream.outcomes(Integer.MAX_VALUE))
        .getStatus()
        .getCode();
  }

  private static LockRequest lockOfNewLease(ServedCalls served) {
    var lease =
        LeaseGrpc.newBlockingStub(served.channel)
            .grant(GrantLeaseRequest.newBuilder().setTtlMillis(3_600_000).build());
    return LockRequest.newBuilder().setName(LOCK).setLease(lease.getLease().getId()).build();
  }

  private static void awaitContenders(ServedCalls served, int count) {
    var queue = GetQueueRequest.newBuilder().setName(LOCK).build();
    await(() -> LockGrpc.newBlockingStub(served.channel).getQueue(queue).getTotal() == count);
  }

  @Test
  void aCancelledCallLeavesTheQueueOfItsLockAndSoDoTheCallsOfALostStream() throws Exception {
    try (ServedCalls served = new ServedCalls()) {
      Stream stream = Stream.of(served);
      for (int id = 1; id <= 3; id++) {
        stream.send(call(id, LockGrpc.getLockMethod(), lockOfNewLease(served)));
        awaitContenders(served, id);
      }
      assertEquals(Map.of(1L, "done"), stream.outcomes(1));
      assertTrue(stream.call().write(MultiplexRequest.newBuilder().addCancelled(2).build()));
      awaitContenders(served, 2);
      stream.call().cancel("the test", null);
      awaitContenders(served, 1);
    }
  }

  @Test
  void aStoppingServerEndsTheStreamAfterItsCallsAndBeginsNoOther() throws Exception {
    try (ServedCalls served = new ServedCalls()) {
      CompletableFuture<Void> held = new CompletableFuture<>();
      served.log.held = held;
      Stream stream = Stream.of(served).send(put(1, "a"), get(2, "a"));
      assertEquals(Map.of(2L, "done"), stream.outcomes(1));
      served.endpoint.drain();
      assertEquals(Map.of(3L, "not carried"), stream.send(put(3, "b")).outcomes(1));
      held.complete(null);
      assertEquals(Map.of(1L, "done"), stream.outcomes(1));
      assertNull(stream.call().read(20, TimeUnit.SECONDS));
      assertEquals(1, served.live.store().statistics().revision());
    }
  }

  @Test
  void aClientThatDoesNotReadKeepsItsResultsInTheBudget() throws Exception {
    try (ServedCalls served = new ServedCalls()) {
      var _ = KVGrpc.newBlockingStub(served.channel).put(putOf("a", 40_000));
      Stream stream = Stream.of(served);
      stream.send(LongStream.range(0, 256).mapToObj(id -> get(id, "a")).toArray(Call[]::new));
      await(() -> served.responseBudget.takenBytes() > 1 << 20);
      stream.call().cancel("the test", null);
      await(() -> served.responseBudget.takenBytes() == 0);
    }
  }

  @Test
  void aConnectionHasFewStreamsAtOnce() throws Exception {
    try (ServedCalls served = new ServedCalls()) {
      Stream last = Stream.of(served).send(get(1, "a"));
      assertEquals(Map.of(1L, "done"), last.outcomes(1));
      for (int i = 1; i < Multiplexer.STREAMS_PER_CONNECTION_MAX; i++) {
        assertEquals(Map.of(1L, "done"), Stream.of(served).send(get(1, "a")).outcomes(1));
      }
      assertEquals(Status.Code.INVALID_ARGUMENT, endOf(Stream.of(served)));
      last.call().cancel("the test", null);
      await(() -> served.observed.contains("/raftkv.v1.KV/Multiplex CANCELLED"));
      assertEquals(Map.of(1L, "done"), Stream.of(served).send(get(1, "a")).outcomes(1));
    }
  }

  @Test
  void anIdThatIsInUseOrTooManyCallsEndTheStream() throws Exception {
    try (ServedCalls served = new ServedCalls()) {
      assertEquals(
          Status.Code.INVALID_ARGUMENT, endOf(Stream.of(served).send(get(1, "a"), get(1, "a"))));
      Call[] many = LongStream.range(0, 257).mapToObj(id -> get(id, "a")).toArray(Call[]::new);
      assertEquals(Status.Code.INVALID_ARGUMENT, endOf(Stream.of(served).send(many)));
    }
  }
}
