package io.raftkv.adapters.raft.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContexts;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.replica.AppliedIndex;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.ReadBarrier.Reached;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A stale read never shows less than its node has shown or acknowledged before. */
final class StaleReadsTest {
  private static final Reached FRESH = new Reached(null);

  private final CurrentReplica current = mock(CurrentReplica.class);
  private final LeaderConfirmation confirmation = mock(LeaderConfirmation.class);
  private final AppliedIndex applied = mock(AppliedIndex.class);
  private final RaftThreads threads = mock(RaftThreads.class);
  private final CompletableFuture<Void> applying = new CompletableFuture<>();
  private final ServingState serving = new ServingState("");
  private final ReadIndexBarrier barrier =
      new ReadIndexBarrier(
          GroupContexts.of(serving, current, applied, threads),
          confirmation,
          mock(),
          Duration.ZERO,
          Duration.ZERO);

  StaleReadsTest() {
    when(threads.completeOnTimeout(any(), any(), any())).thenAnswer(call -> call.getArgument(0));
    when(applied.reached(anyLong()))
        .thenAnswer(
            call ->
                call.<Long>getArgument(0) == 0
                    ? CompletableFuture.completedFuture(null)
                    : applying);
  }

  private CompletableFuture<Reached> read() {
    return barrier.reachShown();
  }

  private void leadWithCommitIndex(long index) {
    when(current.info())
        .thenReturn(
            new ReplicaInfo(
                true, true, Leadership.LEADER, "n1", 1, index, index, 1, 0, Members.NONE));
    when(confirmation.confirm())
        .thenReturn(CompletableFuture.completedFuture(OptionalLong.of(index)));
  }

  private void catchUpAndLoseTheLeader() {
    leadWithCommitIndex(0);
    assertEquals(FRESH, read().join());
    when(current.info()).thenReturn(null);
  }

  @Test
  void aNodeRefusesUntilItHasHadALeader() {
    assertEquals(new Reached(Refusal.NO_LEADER), read().join());
  }

  @Test
  void aNodeWaitsUntilItHasAppliedItsLogAgainAndThenNeedsNoLeader() {
    leadWithCommitIndex(20);
    CompletableFuture<Reached> first = read();
    assertFalse(first.isDone());
    applying.complete(null);
    assertEquals(FRESH, first.join());

    when(current.info()).thenReturn(null);
    assertTrue(read().isDone());
    assertEquals(FRESH, read().join());
  }

  @Test
  void aReadWaitsForTheWritesThatItsNodeHasAcknowledged() {
    catchUpAndLoseTheLeader();
    var _ = barrier.acknowledge(new AppendReply.Applied(1, List.of()));
    CompletableFuture<Reached> read = read();
    assertFalse(read.isDone());
    applying.complete(null);
    assertEquals(FRESH, read.join());
  }

  @Test
  void aNodeThatCannotApplyWhatItHasAcknowledgedRefuses() {
    catchUpAndLoseTheLeader();
    serving.stop(Refusal.DISK_FULL, "the disk is full");
    assertEquals(FRESH, read().join());
    var _ = barrier.acknowledge(new AppendReply.Applied(1, List.of()));
    assertEquals(new Reached(Refusal.DISK_FULL), read().join());
  }
}
