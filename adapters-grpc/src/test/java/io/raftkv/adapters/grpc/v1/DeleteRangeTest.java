package io.raftkv.adapters.grpc.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.problem.Problem;
import io.raftkv.protocol.v1.DeleteRangeRequest;
import io.raftkv.protocol.v1.DeleteRangeResponse;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.KeyRange;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.RequestId;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class DeleteRangeTest {
  private ServedCalls served;
  private KVGrpc.KVBlockingStub client;

  @BeforeEach
  void start() throws IOException {
    served = new ServedCalls();
    client = KVGrpc.newBlockingStub(served.channel).withDeadlineAfter(20, TimeUnit.SECONDS);
    for (String key : List.of("a/1", "a/2", "b")) {
      var _ = client.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
    }
  }

  @AfterEach
  void stop() {
    served.close();
  }

  private static DeleteRangeRequest.Builder prefix(String prefix) {
    return DeleteRangeRequest.newBuilder()
        .setRange(KeyRange.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix)));
  }

  @Test
  void theDeletedKeysAreReturnedOnRequest() {
    DeleteRangeResponse response = client.deleteRange(prefix("a/").setPrevious(true).build());
    assertEquals(
        List.of("a/1", "a/2"),
        response.getPreviousList().stream().map(kv -> kv.getKey().toStringUtf8()).toList());
    assertFalse(response.getPreviousIncomplete());
    ByteString large = ByteString.copyFrom(new byte[900_000]);
    for (int i = 0; i < 4; i++) {
      var _ =
          client.put(
              PutRequest.newBuilder()
                  .setKey(ByteString.copyFromUtf8("a/" + i))
                  .setValue(large)
                  .build());
    }
    DeleteRangeResponse part = client.deleteRange(prefix("a/").setPrevious(true).build());
    assertEquals(4, part.getDeleted());
    assertTrue(part.getPreviousIncomplete());
  }

  private static DeleteRangeResponse response(long revision, long deleted) {
    return DeleteRangeResponse.newBuilder().setRevision(revision).setDeleted(deleted).build();
  }

  private String refusal(DeleteRangeRequest.Builder request) {
    return ServedCalls.codes(
        assertThrows(StatusRuntimeException.class, () -> client.deleteRange(request.build())));
  }

  @Test
  void retryGetsTheFirstCount() {
    DeleteRangeRequest request =
        prefix("a/").setRequestId(RequestId.newBuilder().setClient("me").setSequence(1)).build();
    assertEquals(response(4, 2), client.deleteRange(request));
    assertEquals(response(4, 2), client.deleteRange(request));
    assertEquals(response(4, 0), client.deleteRange(prefix("a/").build()));
  }

  @Test
  void everyKeyIsDeletedOnlyOnConfirmation() {
    assertEquals("INVALID_ARGUMENT invalid_request", refusal(prefix("")));
    DeleteRangeRequest.Builder unbounded =
        DeleteRangeRequest.newBuilder()
            .setRange(KeyRange.newBuilder().setInterval(KeyRange.Interval.getDefaultInstance()));
    assertEquals("INVALID_ARGUMENT invalid_request", refusal(unbounded));
    assertEquals(response(4, 3), client.deleteRange(prefix("").setAll(true).build()));
  }

  @Test
  void invalidRequestsAreRefused() {
    assertEquals(
        "INVALID_ARGUMENT invalid_request", refusal(DeleteRangeRequest.newBuilder().setAll(true)));
    assertEquals("INVALID_ARGUMENT key_too_large", refusal(prefix("a".repeat(5_000))));
    assertEquals(
        "INVALID_ARGUMENT invalid_idempotency_key",
        refusal(prefix("a/").setRequestId(RequestId.newBuilder().setClient("me"))));
    KeyRange.Interval backwards =
        KeyRange.Interval.newBuilder()
            .setStart(ByteString.copyFromUtf8("c"))
            .setEnd(ByteString.copyFromUtf8("a"))
            .build();
    assertEquals(
        response(3, 0),
        client.deleteRange(
            DeleteRangeRequest.newBuilder()
                .setRange(KeyRange.newBuilder().setInterval(backwards))
                .build()));
  }

  /** UNAVAILABLE would promise that nothing was changed. */
  @Test
  void anEarlyEndSaysWhatWasDeleted() {
    WriteReply why = new WriteReply.Refused(Refusal.NO_LEADER);
    Problem none = problem(new RangeDeletionReply.Stopped(0, why));
    assertEquals(Problem.Kind.UNAVAILABLE, none.kind());
    Problem some = problem(new RangeDeletionReply.Stopped(1_000, why));
    assertEquals(Problem.Kind.OUTCOME_UNKNOWN, some.kind());
    assertEquals("1000", some.details().get("deleted"));
    assertTrue(some.message().startsWith("1000 keys were deleted"), some.message());
  }

  private static Problem problem(RangeDeletionReply reply) {
    KvMessages messages = new KvMessages(4096, new Deadlines(Instant::now));
    return assertThrows(CallException.class, () -> RangeDeletionMessages.response(reply, messages))
        .problem();
  }
}
