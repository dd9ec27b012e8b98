package io.raftkv.adapters.raft.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;
import static org.mockito.Mockito.withSettings;

import io.raftkv.adapters.raft.log.StoredEntries;
import io.raftkv.testkit.keys.InvertingCipher;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.junit.jupiter.api.Test;

/** The guard withholds messages from Ratis, and responses from other nodes. */
final class GuardedReplicaTest {
  private static final InstallSnapshotRequestProto NOTICE =
      InstallSnapshotRequestProto.getDefaultInstance();

  private final RaftServer server = mock();
  private final RaftServer.Division division =
      mock(
          withSettings()
              .extraInterfaces(RaftServerAsynchronousProtocol.class)
              .defaultAnswer(RETURNS_DEEP_STUBS));
  private final LeaderCheck leaders = mock();
  private final GuardedReplica replica =
      new GuardedReplica(
          server,
          division,
          new StoredEntries(InvertingCipher.NONE),
          () -> -1,
          () -> null,
          mock(),
          new SafetyCheck(_ -> {}),
          leaders,
          List.of(),
          () -> 0);

  /** Ratis may write the vote file for a notice, even if its replica has closed. */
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

  @Test
  void aVoteThatIsNotStoredNeverLeavesTheNode() throws IOException {
    var granted = RequestVoteReplyProto.newBuilder();
    granted.getServerReplyBuilder().setSuccess(true);
    when(server.requestVote(any())).thenReturn(granted.build());
    when(division.getRaftStorage().getMetadataFile().getMetadata())
        .thenReturn(RaftStorageMetadata.getDefault());
    var request = RequestVoteRequestProto.newBuilder().setCandidateTerm(1).build();
    assertThrows(IllegalStateException.class, () -> replica.requestVoteInTimeline(request));
  }

  @Test
  void ratisGetsNoMessageThatWouldHideLostWrites() throws IOException {
    var append = AppendEntriesRequestProto.newBuilder().setLeaderCommit(-1).build();
    IOException lost = new IOException("the leader lacks an entry");
    doThrow(lost).when(leaders).check(NOTICE);
    doThrow(lost).when(leaders).check(append);
    assertThrows(IOException.class, () -> replica.installSnapshot(NOTICE));
    assertEquals(lost, replica.appendEntriesAsync(append).exceptionNow());
  }

  @Test
  void theFirstEntryIsNotConfirmedFromMemoryEither() throws IOException {
    var success =
        AppendEntriesReplyProto.newBuilder()
            .setResult(AppendResult.SUCCESS)
            .setMatchIndex(0)
            .build();
    when(((RaftServerAsynchronousProtocol) division).appendEntriesAsync(any()))
        .thenReturn(CompletableFuture.completedFuture(success));
    var reply = replica.appendEntriesAsync(AppendEntriesRequestProto.getDefaultInstance());
    replica.close();
    assertTrue(reply.isCompletedExceptionally());
    assertTrue(
        replica
            .appendEntriesAsync(AppendEntriesRequestProto.getDefaultInstance())
            .isCompletedExceptionally());
  }
}
