package io.raftkv.adapters.raft.rpc;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;

/** Ratis may write the vote file for the notice of a snapshot, even if its replica has closed. */
final class GuardedReplicaTest {
  private static final InstallSnapshotRequestProto NOTICE =
      InstallSnapshotRequestProto.getDefaultInstance();

  private final RaftServer server = mock();
  private final GuardedReplica replica =
      new GuardedReplica(
          server,
          mock(),
          mock(),
          () -> 0,
          mock(),
          new SafetyCheck(_ -> {}),
          mock(),
          List.of(),
          () -> 0);

  @Test
  void aClosedReplicaGetsNoNotice() {
    replica.close();
    assertThrows(IOException.class, () -> replica.installSnapshot(NOTICE));
    verifyNoInteractions(server);
  }

  @Test
  void theClosingWaitsForANotice() throws Exception {
    var hasBegun = new CompletableFuture<Boolean>();
    var response = new CompletableFuture<InstallSnapshotReplyProto>();
    when(server.installSnapshot(any()))
        .thenAnswer(
            _ -> {
              hasBegun.complete(true);
              return response.join();
            });
    Thread.ofPlatform().daemon().start(new FutureTask<>(() -> replica.installSnapshot(NOTICE)));
    hasBegun.get();
    var closing =
        new FutureTask<>(
            () -> {
              replica.close();
              return response.isDone();
            });
    Thread closer = Thread.ofPlatform().daemon().start(closing);
    while (!closing.isDone() && closer.getState() != Thread.State.WAITING) {
      LockSupport.parkNanos(1_000_000);
    }

    response.complete(InstallSnapshotReplyProto.getDefaultInstance());
    assertTrue(closing.get());
  }
}
