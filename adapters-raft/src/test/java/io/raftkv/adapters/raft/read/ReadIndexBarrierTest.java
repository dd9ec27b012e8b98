package io.raftkv.adapters.raft.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContexts;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.replica.AppliedIndex;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.batching.EventLoops;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.mockito.ArgumentCaptor;

/** Reads that come on an event loop. */
final class ReadIndexBarrierTest {
  private final LocalIdentity identity = mock();
  private final PeerCalls peers = mock();
  private final RaftThreads threads = mock();
  private final ServingState serving = new ServingState("");
  private final CurrentReplica current = mock();
  private final LeaderConfirmation confirmation = mock();
  private final List<CompletableFuture<OptionalLong>> rounds = new ArrayList<>();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Executor loop = tasks::add;
  private final ReadIndexBarrier barrier =
      new ReadIndexBarrier(
          GroupContexts.of(identity, serving, current, peers, new AppliedIndex(), threads),
          confirmation,
          mock(),
          Duration.ZERO,
          Duration.ZERO);

  ReadIndexBarrierTest() {
    when(current.info())
        .thenReturn(
            new ReplicaInfo(true, true, Leadership.LEADER, "n1", 1, 0, 0, 1, 0, Members.NONE));
    when(confirmation.confirm())
        .thenAnswer(
            _ -> {
              rounds.add(new CompletableFuture<>());
              return rounds.getLast();
            });
  }

  private CompletableFuture<?> read() {
    Executor before = EventLoops.current();
    EventLoops.register(loop);
    try {
      return barrier.reach();
    } finally {
      EventLoops.register(before);
    }
  }

  private void endTurn() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Test
  void theReadsOfATurnShareARoundAndLaterOnesGetTheNext() {
    var first = read();
    var both = CompletableFuture.allOf(first, read());
    endTurn();
    var later = read();
    rounds.getFirst().complete(OptionalLong.of(0));
    assertFalse(both.isDone());
    tasks.remove().run();
    assertTrue(both.isDone());

    endTurn();
    assertFalse(later.isDone());
    assertEquals(2, rounds.size());
    rounds.getLast().complete(OptionalLong.of(0));
    endTurn();
    assertTrue(later.isDone());
  }

  @Test
  void aStuckLoopHoldsUpNoOtherRead() {
    var _ = read();
    var other = barrier.reach();
    rounds.getFirst().complete(OptionalLong.of(0));
    assertTrue(other.isDone());
  }

  @Test
  void aFollowerSendsOnlyATermThatMayConfirmTheLeader() {
    UUID cluster = new UUID(1, 1);
    when(identity.clusterId()).thenReturn(cluster);
    when(identity.nodeId()).thenReturn("n1");
    Members members = Members.NONE.with("n2", "a2", false);
    when(current.info())
        .thenReturn(
            new ReplicaInfo(false, false, Leadership.FOLLOWER, "n2", 1, 0, 0, 1, 0, members));
    Replica restored = mock();
    when(restored.confirmingTerm()).thenReturn(-1L);
    when(current.get()).thenReturn(restored);
    when(peers.call(any(), any(), any()))
        .thenReturn(CompletableFuture.completedFuture(new PeerMessage.ReadAt(7)));
    assertEquals(Refusal.TIMED_OUT, barrier.reach().join().refusal(), "entry 7 is not applied");
    verify(peers).call("a2", new PeerMessage.ReadIndex(cluster, "n1", -1, 0), Duration.ZERO);
  }

  @Test
  void readsGoOnAfterARoundWithoutALeader() {
    var refused = barrier.reach();
    rounds.getFirst().complete(OptionalLong.empty());
    assertEquals(Refusal.NO_LEADER, refused.resultNow().refusal());

    var later = barrier.reach();
    assertEquals(1, rounds.size());
    ArgumentCaptor<Runnable> retry = ArgumentCaptor.captor();
    verify(threads).after(any(), retry.capture());
    retry.getValue().run();
    rounds.getLast().complete(OptionalLong.of(0));
    assertNull(later.resultNow().refusal());
  }

  @Test
  void aNodeWithWrongDataServesNotEvenStaleReads() {
    for (Refusal refusal : List.of(Refusal.DIVERGED, Refusal.REMOVED, Refusal.DISK_FULL)) {
      serving.stop(refusal, "");
      assertEquals(refusal == Refusal.DISK_FULL ? null : refusal, barrier.unavailableReason());
      serving.resume(refusal);
    }
  }

  @Test
  void onlyTheTermOfAVoterConfirmsALeader() {
    var voters =
        LeaderConfirmation.overNetwork(
            GroupContexts.of(identity, current, peers, threads), Duration.ZERO);
    when(identity.clusterId()).thenReturn(new UUID(1, 1));
    when(current.term()).thenReturn(4L);
    when(peers.call(any(), any(), any()))
        .thenReturn(CompletableFuture.completedFuture(new PeerMessage.Term(3)))
        .thenReturn(CompletableFuture.failedFuture(new IOException("silent")));
    assertEquals(3, voters.termAt("a2").join());
    assertEquals(-1, voters.termAt("a2").join());
    assertEquals(4, voters.term());
    assertNotNull(voters.info());
  }
}
