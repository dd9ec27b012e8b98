package io.raftkv.client.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Status;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.RequestId;
import org.junit.jupiter.api.Test;

final class FakeClientTableTest {
  @Test
  void refusesAnotherRequestUnderAUsedIdAsTheServerDoes() {
    FakeClientTable table = new FakeClientTable();
    RequestId id = RequestId.newBuilder().setClient("c").setSequence(1).build();
    PutRequest put = PutRequest.newBuilder().setRequestId(id).build();
    PutRequest other = put.toBuilder().setTtlMillis(1).build();

    assertEquals("first", table.once(id, put, String.class, () -> "first"));
    assertEquals("first", table.once(id, put, String.class, () -> "second"));
    FakeRefusal refusal =
        assertThrows(FakeRefusal.class, () -> table.once(id, other, String.class, () -> "third"));
    assertEquals(Status.Code.FAILED_PRECONDITION, refusal.exception().getStatus().getCode());
  }
}
