package io.raftkv.adapters.grpc.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.protocol.v1.ClusterGrpc;
import io.raftkv.protocol.v1.TakeSnapshotRequest;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ClusterServiceTest {
  @Test
  void aFailedSnapshotSaysThatNothingWasLostAndWhatToDo() throws IOException {
    try (ServedCalls served = new ServedCalls()) {
      served.log.snapshotReply = new SnapshotReply.Failed("Input/output error");
      ClusterGrpc.ClusterBlockingStub client =
          ClusterGrpc.newBlockingStub(served.channel).withDeadlineAfter(20, TimeUnit.SECONDS);
      StatusRuntimeException error =
          assertThrows(
              StatusRuntimeException.class,
              () -> client.takeSnapshot(TakeSnapshotRequest.getDefaultInstance()));
      assertEquals(Status.Code.UNAVAILABLE, error.getStatus().getCode());
      assertEquals("snapshot_failed", ServedCalls.info(error).getReason());
      String text = String.valueOf(error.getStatus().getDescription());
      assertTrue(text.startsWith("Input/output error; nothing was lost: see the node's log"), text);
    }
  }
}
