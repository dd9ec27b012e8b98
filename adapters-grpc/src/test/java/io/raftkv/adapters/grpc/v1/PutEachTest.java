package io.raftkv.adapters.grpc.v1;

import static io.raftkv.adapters.grpc.fixture.ServedCalls.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.StatusRuntimeException;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.protocol.v1.AccessGrpc;
import io.raftkv.protocol.v1.AddUserRequest;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.LoginRequest;
import io.raftkv.protocol.v1.Precondition;
import io.raftkv.protocol.v1.PutEachRequest;
import io.raftkv.protocol.v1.PutEachResponse;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.RequestId;
import io.raftkv.protocol.v1.Role;
import io.raftkv.testkit.access.AccessUseCases;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Puts that share a call are treated as if each had its own. */
final class PutEachTest {
  private static final String PUT = "/raftkv.v1.KV/Put ";

  private static PutRequest put(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }

  private static PutEachRequest each(PutRequest... puts) {
    return PutEachRequest.newBuilder().addAllPuts(List.of(puts)).build();
  }

  /** Returns the version that each put has written, or the code of its error. */
  private static List<String> outcomes(PutEachResponse response) {
    return response.getResultsList().stream()
        .map(one -> one.hasDone() ? "v" + one.getDone().getVersion() : codeOf(one.getFailure()))
        .toList();
  }

  private static String codeOf(PutEachResponse.Failure failure) {
    try {
      var status = com.google.rpc.Status.parseFrom(failure.getDetails());
      assertEquals(status.getCode(), failure.getCode());
      return status.getDetails(0).unpack(ErrorInfo.class).getReason();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void eachPutHasItsOwnResultRequestIdAndMetrics() throws IOException {
    try (ServedCalls served = new ServedCalls()) {
      var keys = KVGrpc.newBlockingStub(served.channel);
      RequestId id = RequestId.newBuilder().setClient("c").setSequence(1).build();
      PutRequest once = put("a").toBuilder().setRequestId(id).build();
      Precondition exists = Precondition.newBuilder().setExists(true).build();
      PutRequest unmet = put("b").toBuilder().setPrecondition(exists).build();
      PutEachRequest request = each(once, unmet, put(""), put("c"));

      assertEquals(
          List.of("v1", "precondition_failed", "invalid_key", "v1"),
          outcomes(keys.putEach(request)));
      assertEquals(
          List.of(PUT + "ABORTED", PUT + "INVALID_ARGUMENT", PUT + "OK", PUT + "OK"),
          served.observed.stream().filter(call -> call.startsWith(PUT)).sorted().toList());
      assertEquals(
          List.of("v1", "precondition_failed", "invalid_key", "v2"),
          outcomes(keys.putEach(request)));
      assertEquals(1, keys.put(once).getVersion());
    }
  }

  @Test
  void theRateLimitCountsEachPutOnce() throws IOException {
    AtomicInteger left = new AtomicInteger(2);
    RateLimiter limiter = _ -> left.getAndDecrement() > 0 ? 0 : Duration.ofSeconds(3).toNanos();
    try (ServedCalls served = new ServedCalls(false, limiter, null)) {
      PutEachResponse response =
          KVGrpc.newBlockingStub(served.channel).putEach(each(put("a"), put("b"), put("c")));
      assertEquals(List.of("v1", "v1", "rate_limited"), outcomes(response));
      assertEquals(3_000, response.getResults(2).getFailure().getRetryAfterMillis());
    }
  }

  @Test
  void eachPutNeedsTheRightToItsKey() throws IOException {
    try (ServedCalls served = new ServedCalls(true, RateLimiter.NONE, null)) {
      String password = "long enough for anybody";
      var access = AccessGrpc.newBlockingStub(served.channel);
      var _ =
          access
              .withInterceptors(ServedCalls.with("x-api-key", AccessUseCases.ADMIN_KEY))
              .addUser(
                  AddUserRequest.newBuilder()
                      .setName("ann")
                      .setPassword(password)
                      .setRole(Role.ROLE_WRITE)
                      .addScopes(ByteString.copyFromUtf8("own/"))
                      .build());
      String token =
          access
              .login(LoginRequest.newBuilder().setUsername("ann").setPassword(password).build())
              .getToken();
      var keys = KVGrpc.newBlockingStub(served.channel);
      PutEachRequest request = each(put("own/a"), put("other/a"));

      assertEquals(
          "UNAUTHENTICATED unauthenticated",
          ServedCalls.codes(
              assertThrows(StatusRuntimeException.class, () -> keys.putEach(request))));
      var ann = keys.withInterceptors(ServedCalls.with("authorization", "Bearer " + token));
      assertEquals(List.of("v1", "forbidden"), outcomes(ann.putEach(request)));
    }
  }

  @Test
  void aCallHasOneTo128Puts() throws IOException {
    try (ServedCalls served = new ServedCalls()) {
      var keys = KVGrpc.newBlockingStub(served.channel);
      for (int count : List.of(0, 129)) {
        PutEachRequest request =
            each(Collections.nCopies(count, put("a")).toArray(PutRequest[]::new));
        assertEquals(
            "INVALID_ARGUMENT invalid_request",
            ServedCalls.codes(
                assertThrows(StatusRuntimeException.class, () -> keys.putEach(request))));
      }
      PutEachRequest most = each(Collections.nCopies(128, put("a")).toArray(PutRequest[]::new));
      assertEquals(128, outcomes(keys.putEach(most)).stream().distinct().count());
    }
  }

  @Test
  void thePutsOfACancelledCallCountAsCancelled() throws IOException {
    try (ServedCalls served = new ServedCalls()) {
      served.log.held = new CompletableFuture<>();
      var call = KVGrpc.newFutureStub(served.channel).putEach(each(put("a"), put("b")));
      await(served.log::appending);
      call.cancel(true);
      await(() -> Collections.frequency(served.observed, PUT + "CANCELLED") == 2);
    }
  }
}
