package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.rpc.ReplicaEndpoint;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.StateDigest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.DataBlockingQueue;
import org.apache.ratis.util.SyncedFiles;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a replica closes while its threads wait, write or fail. */
final class ReplicaClosingTest extends ReplicaTestCase {
  /**
   * Ratis would close the log before its apply thread has ended, which would then spin for ever.
   */
  @Test
  void anInterruptDoesNotCutTheClosingShort() throws Exception {
    var mayApply = new CompletableFuture<CommandBatch>();
    when(codec.decode(any())).thenAnswer(_ -> mayApply.join());
    Replica replica = withTwoCommittedEntries();

    var closing =
        new FutureTask<>(
            () -> {
              Thread.currentThread().interrupt();
              replica.close();
              return true;
            });
    awaitWaitOrEnd(Thread.ofPlatform().start(closing));
    mayApply.complete(mock());
    assertTrue(closing.get());
    verify(state, times(2)).apply(any());
  }

  @Test
  void theClosingWakesTheIdleThreadOfTheLog() throws Exception {
    var queue = new CompletableFuture<DataBlockingQueue<?>>();
    var mayRead = new CompletableFuture<Boolean>();
    CodeInjectionForTesting.put(
        LOG_WORKER_RUNS,
        (_, _, arguments) -> queue.complete((DataBlockingQueue<?>) arguments[0]) && mayRead.join());
    Replica replica = create(Duration.ofHours(1));
    assertEquals(0, queue.get().getNumElements());

    var task =
        new FutureTask<Object>(
            () -> {
              try {
                return queue.get().poll(TimeDuration.ONE_MINUTE);
              } finally {
                mayRead.complete(true);
              }
            });
    Thread.ofPlatform().daemon().start(task);
    replica.close();
    assertNotNull(task.get());
  }

  /** The next replica in this process could otherwise have its vote overwritten. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theClosingWaitsForAWriteOfTheVoteFile(boolean isInterrupted) throws Exception {
    Replica replica = create(Duration.ofHours(1));
    var writes = new CompletableFuture<Boolean>();
    var mayWrite = new CompletableFuture<Boolean>();
    CodeInjectionForTesting.put(
        SyncedFiles.OPENED,
        (file, _, _) ->
            ((Path) file).endsWith("raft-meta.tmp") && writes.complete(true) && mayWrite.join());
    ReplicaEndpoint endpoint = endpoint();
    Thread.ofPlatform()
        .daemon()
        .start(new FutureTask<>(() -> endpoint.appendEntriesAsync(append(7).build())));
    writes.get();
    var closing =
        new FutureTask<>(
            () -> {
              if (isInterrupted) {
                Thread.currentThread().interrupt();
              }
              replica.close();
              assertEquals(isInterrupted, Thread.interrupted());
              return voteFile();
            });
    Thread closer = Thread.ofPlatform().daemon().start(closing);
    while (!closing.isDone()
        && !(blockedThread("raft-end") != null
            && closer.getState() == Thread.State.TIMED_WAITING)) {
      LockSupport.parkNanos(1_000_000);
    }

    mayWrite.complete(true);
    assertTrue(closing.get().contains("term=7"));
  }

  @Test
  void anElectionThatEndsAfterTheClosingWritesNoVoteFile() throws Exception {
    var preVote = new CompletableFuture<RequestVoteReplyProto>();
    when(channel.requestVote(any(), any())).thenReturn(preVote);
    try (Replica replica = create(Duration.ofMillis(200))) {
      verify(channel, timeout(30_000).atLeastOnce()).requestVote(any(), any());
      RaftServer.Division division = divisionOf(replica);
      Thread election;
      synchronized (division) {
        var refused = RaftRpcReplyProto.newBuilder().setReplyId(PEER.toByteString());
        preVote.complete(
            RequestVoteReplyProto.newBuilder().setServerReply(refused).setTerm(7).build());
        while ((election = blockedThread(group + "-LeaderElection")) == null) {
          LockSupport.parkNanos(1_000_000);
        }
        division.close();
      }
      election.join();
      assertFalse(voteFile().contains("term=7"));
    }
  }

  private String voteFile() throws IOException {
    return Files.readString(folder.resolve(group.getUuid() + "/current/raft-meta"));
  }

  /** Returns a thread with this text in its name that waits for a monitor, or null. */
  private static @Nullable Thread blockedThread(String name) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().contains(name))
        .filter(thread -> thread.getState() == Thread.State.BLOCKED)
        .findAny()
        .orElse(null);
  }

  /** A leader whose disk fails closes its log, from which the apply thread still reads. */
  @Test
  void anApplyThreadThatFailsDuringTheClosingEnds() throws Exception {
    var applying = new CompletableFuture<Thread>();
    var mayFail = new CompletableFuture<Error>();
    when(codec.decode(any()))
        .thenAnswer(
            _ -> {
              applying.complete(Thread.currentThread());
              throw mayFail.join();
            });
    Replica replica = withTwoCommittedEntries();
    Thread applyThread = applying.get();
    var closing =
        new FutureTask<>(
            () -> {
              replica.close();
              return true;
            });
    Thread.ofPlatform().daemon().start(closing);
    while (Thread.getAllStackTraces().values().stream()
        .noneMatch(ReplicaClosingTest::joinsApplyThread)) {
      LockSupport.parkNanos(1_000_000);
    }

    mayFail.complete(new AssertionError("an error that reaches Ratis"));
    assertTrue(closing.get(20, TimeUnit.SECONDS));
    assertTrue(applyThread.join(Duration.ofSeconds(20)));
  }

  @Test
  void anApplyThreadThatFailsClosesItsReplicaAndEnds() throws Exception {
    var applying = new CompletableFuture<Thread>();
    var mayFail = new CompletableFuture<Error>();
    when(codec.decode(any()))
        .thenAnswer(
            _ -> {
              applying.complete(Thread.currentThread());
              throw mayFail.join();
            });
    try (Replica replica = withTwoCommittedEntries()) {
      RaftServer.Division division = divisionOf(replica);
      Thread applyThread = applying.get();
      mayFail.complete(new AssertionError("an error that reaches Ratis"));
      assertTrue(applyThread.join(Duration.ofSeconds(20)), "the apply thread waits for itself");
      assertFalse(division.getInfo().isAlive());
    }
  }

  private static boolean joinsApplyThread(StackTraceElement[] calls) {
    return Stream.of(calls).anyMatch(call -> call.getMethodName().equals("stopAndJoin"))
        && calls[0].getMethodName().equals("park");
  }

  private Replica withTwoCommittedEntries() throws Exception {
    when(state.view()).thenReturn(new AppliedState(0, -1, 0, 0, 0, new StateDigest(0, 0)));
    Replica replica = create(Duration.ofHours(1));
    var request = append(1).setLeaderCommit(2).addEntries(first(1));
    for (int index = 1; index <= 2; index++) {
      var batch =
          StateMachineLogEntryProto.newBuilder().setClientId(ClientId.randomId().toByteString());
      request.addEntriesBuilder().setTerm(1).setIndex(index).setStateMachineLogEntry(batch);
    }
    assertEquals(AppendResult.SUCCESS, send(request));
    return replica;
  }
}
