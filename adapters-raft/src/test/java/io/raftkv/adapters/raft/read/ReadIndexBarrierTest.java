package io.raftkv.adapters.raft.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.replica.AppliedIndex;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.batching.EventLoops;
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

/** Reads that come on an event loop. */
final class ReadIndexBarrierTest {
  private final LocalIdentity identity = mock();
  private final PeerCalls peers = mock();
  private final CurrentReplica current = mock();
  private final LeaderConfirmation confirmation = mock();
  private final List<CompletableFuture<OptionalLong>> rounds = new ArrayList<>();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Executor loop = tasks::add;
  private final ReadIndexBarrier barrier =
      new ReadIndexBarrier(
          identity,
          new ServingState(""),
          current,
          peers,
          confirmation,
          new AppliedIndex(),
          mock(),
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
    when(peers.call(any(), any(), any())).thenReturn(new CompletableFuture<>());
    var _ = read();
    endTurn();
    verify(peers).call("a2", new PeerMessage.ReadIndex(cluster, "n1", -1, 0), Duration.ZERO);
  }
}
