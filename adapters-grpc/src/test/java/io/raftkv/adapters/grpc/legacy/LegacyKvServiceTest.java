package io.raftkv.adapters.grpc.legacy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.adapters.grpc.server.MetricsInterceptor;
import io.raftkv.adapters.grpc.server.Statuses;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.trace.TraceParent;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.protocol.kvstore.CompareAndSwapRequest;
import io.raftkv.protocol.kvstore.CompareAndSwapResponse;
import io.raftkv.protocol.kvstore.DeleteRequest;
import io.raftkv.protocol.kvstore.GetRequest;
import io.raftkv.protocol.kvstore.GetResponse;
import io.raftkv.protocol.kvstore.GetTTLRequest;
import io.raftkv.protocol.kvstore.GetTTLResponse;
import io.raftkv.protocol.kvstore.GetWithVersionRequest;
import io.raftkv.protocol.kvstore.GetWithVersionResponse;
import io.raftkv.protocol.kvstore.KVStoreGrpc;
import io.raftkv.protocol.kvstore.ListRequest;
import io.raftkv.protocol.kvstore.ListResponse;
import io.raftkv.protocol.kvstore.PutRequest;
import io.raftkv.protocol.kvstore.PutResponse;
import io.raftkv.protocol.kvstore.SetTTLRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class LegacyKvServiceTest {
  private ServedCalls served;
  private KVStoreGrpc.KVStoreBlockingStub client;

  @BeforeEach
  void start() throws IOException {
    served = new ServedCalls();
    client = KVStoreGrpc.newBlockingStub(served.channel).withDeadlineAfter(20, TimeUnit.SECONDS);
  }

  @AfterEach
  void stop() {
    served.close();
  }

  private PutResponse put(String key, String value) {
    return client.put(
        PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(value)).build());
  }

  private GetResponse get(String key) {
    return client.get(GetRequest.newBuilder().setKey(key).build());
  }

  private static StatusRuntimeException error(Executable call) {
    return assertThrows(StatusRuntimeException.class, call);
  }

  @Test
  void valueCanBeWrittenReadAndDeleted() {
    assertEquals(
        PutResponse.newBuilder().setSuccess(true).setLeader("127.0.0.1:9090").build(),
        put("a", "1"));
    assertEquals(
        GetResponse.newBuilder()
            .setFound(true)
            .setFromLeader(true)
            .setValue(ByteString.copyFromUtf8("1"))
            .build(),
        get("a"));
    put("a", "2");
    assertEquals(
        GetWithVersionResponse.newBuilder()
            .setFound(true)
            .setVersion(2)
            .setValue(ByteString.copyFromUtf8("2"))
            .build(),
        client.getWithVersion(GetWithVersionRequest.newBuilder().setKey("a").build()));
    assertTrue(client.delete(DeleteRequest.newBuilder().setKey("a").build()).getSuccess());
    assertTrue(client.delete(DeleteRequest.newBuilder().setKey("a").build()).getSuccess());
    assertFalse(get("a").getFound(), "a miss is no error");
    assertFalse(
        client.getWithVersion(GetWithVersionRequest.newBuilder().setKey("a").build()).getFound());
  }

  @Test
  void readFromAFollowerIsMarked() {
    served.status = new NodeStatus("cluster", "follower", "127.0.0.1:9999", null, null, null);
    assertFalse(get("a").getFromLeader());
  }

  @Test
  void swapAtAnotherVersionIsAbortedWithTheCurrentVersion() {
    CompareAndSwapRequest.Builder make =
        CompareAndSwapRequest.newBuilder().setKey("a").setNewValue(ByteString.copyFromUtf8("1"));
    CompareAndSwapResponse made = client.compareAndSwap(make.build());
    assertTrue(made.getSuccess());
    assertEquals(1, made.getCurrentVersion());
    assertEquals(2, client.compareAndSwap(make.setExpectedVersion(1).build()).getCurrentVersion());
    StatusRuntimeException error =
        error(() -> client.compareAndSwap(make.setExpectedVersion(7).build()));
    assertEquals("ABORTED precondition_failed", ServedCalls.codes(error));
    assertEquals(
        "version mismatch: expected 7, but the current version is 2",
        error.getStatus().getDescription());
    Metadata trailers = error.getTrailers();
    assertNotNull(trailers);
    assertEquals("2", trailers.get(Statuses.CURRENT_VERSION));
    assertEquals("2", ServedCalls.info(error).getMetadataOrThrow("current_version"));
    assertEquals(
        Status.Code.ABORTED,
        error(() -> client.compareAndSwap(make.setExpectedVersion(0).build()))
            .getStatus()
            .getCode());
  }

  @Test
  void timeToLiveCanBeSetReadAndRemoved() {
    client.put(PutRequest.newBuilder().setKey("a").setTtlSeconds(10).build());
    served.millis.addAndGet(500);
    assertEquals(GetTTLResponse.newBuilder().setHasTtl(true).setTtlSeconds(10).build(), ttl("a"));
    client.setTTL(SetTTLRequest.newBuilder().setKey("a").setTtlSeconds(60).build());
    assertEquals(60, ttl("a").getTtlSeconds());
    client.setTTL(SetTTLRequest.newBuilder().setKey("a").build());
    assertEquals(GetTTLResponse.getDefaultInstance(), ttl("a"));
    assertEquals(-1, ttl("b").getTtlSeconds());
    assertEquals(
        "NOT_FOUND key_not_found",
        ServedCalls.codes(
            error(
                () ->
                    client.setTTL(
                        SetTTLRequest.newBuilder().setKey("b").setTtlSeconds(1).build()))));
  }

  private GetTTLResponse ttl(String key) {
    return client.getTTL(GetTTLRequest.newBuilder().setKey(key).build());
  }

  @Test
  void listsPagesInBothDirections() {
    for (String key : List.of("a/1", "a/2", "a/3", "b/1")) {
      put(key, "v");
    }
    ListResponse first = list(ListRequest.newBuilder().setPrefix("a/").setLimit(2));
    assertEquals(List.of("a/1", "a/2"), first.getKeysList());
    assertTrue(first.getHasMore());
    assertEquals(2, first.getCount());
    assertEquals(2, first.getTotal());
    ListResponse second =
        list(ListRequest.newBuilder().setPrefix("a/").setLimit(2).setCursor(first.getNextCursor()));
    assertEquals(List.of("a/3"), second.getKeysList());
    assertFalse(second.getHasMore());
    assertEquals("", second.getNextCursor());
    assertEquals(
        List.of("b/1", "a/3", "a/2"),
        list(ListRequest.newBuilder().setStart("a/2").setEnd("b/1").setReverse(true))
            .getKeysList());
    assertEquals(
        "INVALID_ARGUMENT invalid_cursor",
        ServedCalls.codes(
            error(
                () ->
                    list(
                        ListRequest.newBuilder()
                            .setReverse(true)
                            .setCursor(first.getNextCursor())))));
  }

  @Test
  void listWithoutALimitHasAThousandKeys() {
    List<Command.Change> puts = new ArrayList<>();
    for (int i = 0; i < 1_001; i++) {
      puts.add(new Command.Put(Key.of("k" + i), Value.of("v"), 0, Precondition.NONE));
    }
    served.live.store().batch(puts, null).join();
    ListResponse first = list(ListRequest.newBuilder());
    assertEquals(1_000, first.getCount());
    assertTrue(first.getHasMore());
    assertEquals(1, list(ListRequest.newBuilder().setCursor(first.getNextCursor())).getCount());
    assertEquals(1_001, list(ListRequest.newBuilder().setLimit(5_000)).getCount());
  }

  private ListResponse list(ListRequest.Builder request) {
    return client.list(request.build());
  }

  @Test
  void invalidRequestsGetTheRightCode() {
    assertEquals("INVALID_ARGUMENT invalid_key", ServedCalls.codes(error(() -> get(""))));
    assertEquals(
        "INVALID_ARGUMENT key_too_large", ServedCalls.codes(error(() -> get("k".repeat(4097)))));
    assertEquals(
        "INVALID_ARGUMENT invalid_ttl",
        ServedCalls.codes(
            error(
                () -> client.put(PutRequest.newBuilder().setKey("a").setTtlSeconds(-1).build()))));
    assertEquals(
        "INVALID_ARGUMENT invalid_idempotency_key",
        ServedCalls.codes(
            error(
                () ->
                    client
                        .withInterceptors(ServedCalls.with("idempotency-key", "none"))
                        .put(PutRequest.newBuilder().setKey("a").build()))));
  }

  @Test
  void tooLargeRequestIsRefusedAndTheNextIsServed() {
    StatusRuntimeException error = error(() -> put("a", "v".repeat(2 << 20)));
    assertEquals(Status.Code.RESOURCE_EXHAUSTED, error.getStatus().getCode());
    put("a", "v".repeat(1 << 20));
    assertEquals(
        "RESOURCE_EXHAUSTED request_too_large",
        ServedCalls.codes(error(() -> put("a", "v".repeat((1 << 20) + 1)))),
        "HTTP has the same limit");
  }

  @Test
  void retryWithAnIdempotencyKeyIsAppliedOnce() {
    KVStoreGrpc.KVStoreBlockingStub once =
        client.withInterceptors(ServedCalls.with("idempotency-key", "me/1"));
    once.put(PutRequest.newBuilder().setKey("a").build());
    once.put(PutRequest.newBuilder().setKey("a").build());
    assertEquals(
        1,
        client.getWithVersion(GetWithVersionRequest.newBuilder().setKey("a").build()).getVersion());
    assertEquals(
        "FAILED_PRECONDITION idempotency_key_reused",
        ServedCalls.codes(
            error(() -> once.delete(DeleteRequest.newBuilder().setKey("a").build()))));
  }

  @ParameterizedTest
  @EnumSource
  void refusedWriteGetsTheRightStatusAndRetryAfter(Refusal why) {
    served.log.appendReply = new AppendReply.Refused(why);
    StatusRuntimeException error = error(() -> put("a", "1"));
    boolean useless = // a retry does not help
        why == Refusal.TOO_LARGE || why == Refusal.STORE_FULL || why == Refusal.OVER_QUOTA;
    assertEquals(
        useless ? Status.Code.RESOURCE_EXHAUSTED : Status.Code.UNAVAILABLE,
        error.getStatus().getCode());
    Metadata trailers = error.getTrailers();
    assertNotNull(trailers);
    assertEquals(
        useless ? null : "1",
        trailers.get(Metadata.Key.of("retry-after", Metadata.ASCII_STRING_MARSHALLER)));
  }

  @Test
  void unknownOutcomeHasItsOwnCode() {
    served.log.appendReply = new AppendReply.Unknown("the leader was lost");
    StatusRuntimeException error = error(() -> put("a", "1"));
    assertEquals("DEADLINE_EXCEEDED outcome_unknown", ServedCalls.codes(error));
  }

  @Test
  void internalErrorRevealsNoDetails() {
    served.log.broken = true;
    StatusRuntimeException error = error(() -> put("a", "1"));
    assertFalse(String.valueOf(error.getMessage()).contains("the test broke the log"));
  }

  @Test
  void waitingCallDoesNotDelayOthers() {
    served.log.held = new CompletableFuture<>();
    var waiting =
        KVStoreGrpc.newFutureStub(served.channel).put(PutRequest.newBuilder().setKey("a").build());
    assertFalse(get("b").getFound());
    StatusRuntimeException error =
        error(
            () ->
                client
                    .withDeadlineAfter(100, TimeUnit.MILLISECONDS)
                    .put(PutRequest.newBuilder().setKey("c").build()));
    assertEquals(Status.Code.DEADLINE_EXCEEDED, error.getStatus().getCode());
    assertFalse(waiting.isDone());
    CompletableFuture<Void> gate = served.log.held;
    assertNotNull(gate);
    gate.complete(null);
    assertTrue(get("a").getFound());
  }

  @ParameterizedTest
  @CsvSource({"abc-1, abc-1", "'no spaces', "})
  void requestIdIsEchoedOrGenerated(String sent, String expected) {
    var captured = new java.util.concurrent.atomic.AtomicReference<Metadata>();
    KVStoreGrpc.newBlockingStub(served.channel)
        .withInterceptors(
            ServedCalls.with("x-request-id", sent),
            io.grpc.stub.MetadataUtils.newCaptureMetadataInterceptor(
                captured, new java.util.concurrent.atomic.AtomicReference<>()))
        .get(GetRequest.newBuilder().setKey("a").build());
    String id = captured.get().get(MetricsInterceptor.REQUEST_ID_HEADER);
    assertNotNull(id);
    assertEquals(expected == null ? id : expected, id);
    assertFalse(id.contains(" "));
    assertTrue(served.observed.contains("/kvstore.KVStore/Get OK"));
  }

  @Test
  void writeIsTracedIfTheClientSendsATraceparent() {
    KVStoreGrpc.newBlockingStub(served.channel)
        .withInterceptors(
            ServedCalls.with(
                "traceparent", "00-0000000000000000000000000000000a-000000000000000b-01"))
        .put(PutRequest.newBuilder().setKey("a").build());
    assertEquals(new TraceParent(0, 10, 11), served.log.followed.getFirst().parent());
    client.put(PutRequest.newBuilder().setKey("a").build());
    assertEquals(List.of(), served.log.followed);
  }
}
