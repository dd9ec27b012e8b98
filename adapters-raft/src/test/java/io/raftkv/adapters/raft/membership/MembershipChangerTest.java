package io.raftkv.adapters.raft.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.inOrder;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.gossip.StatusGossip;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContexts;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.message.PeerMessage.ChangeKind;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.replica.AdminResult;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.LeaderPreference;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.mockito.InOrder;

/**
 * The leader n1 has committed entry 500. By their last reports, n2 is a better successor than n3.
 */
final class MembershipChangerTest {
  private static final Map<String, Long> N2_LAGS = Map.of("n2", 400L, "n3", 500L);

  private final Replica replica = mock();
  private final StatusGossip gossip = mock();
  private final MembershipChanger changer;

  MembershipChangerTest() {
    Members members = new Members(Map.of("n1", "a:1", "n2", "b:1", "n3", "c:1"), Map.of(), 0);
    LocalIdentity identity = mock();
    when(identity.nodeId()).thenReturn("n1");
    CurrentReplica current = mock();
    when(current.get()).thenReturn(replica);
    when(current.info())
        .thenReturn(new ReplicaInfo(true, true, "leader", "n1", 1, 500, 500, 1, 0, members));
    PeerStatusTable reports = mock();
    when(reports.recent("n2"))
        .thenReturn(TransferTargetTest.report("n2", 400, LeaderPreference.PREFER, ""));
    when(reports.recent("n3"))
        .thenReturn(TransferTargetTest.report("n3", 400, LeaderPreference.NEUTRAL, ""));
    when(gossip.poll(any(), any()))
        .thenAnswer(
            call ->
                CompletableFuture.completedFuture(
                    TransferTargetTest.report(
                        String.valueOf(call.<Object>getArgument(0)),
                        400,
                        LeaderPreference.NEUTRAL,
                        "")));
    when(replica.leads()).thenReturn(true);
    when(replica.transfer(any(), any()))
        .thenReturn(CompletableFuture.completedFuture(new AdminResult.Done()));
    RaftOptions options = mock();
    when(options.group()).thenReturn("shard-1");
    changer =
        new MembershipChanger(
            GroupContexts.of(options, identity, current), reports, gossip, mock());
  }

  private void stop(String nodeId) {
    when(replica.followerIndexes()).thenReturn(Map.of("n2", 500L, "n3", 500L));
    when(gossip.poll(eq(nodeId), any())).thenAnswer(_ -> CompletableFuture.completedFuture(null));
  }

  private String refusalOf(ChangeKind kind, String nodeId) {
    return assertInstanceOf(ChangeReply.Refused.class, changer.make(kind, nodeId, "")).code();
  }

  @Test
  void aLeaderThatStepsDownPassesOverAStoppedFollowerButNotASlowOne() {
    stop("n2");
    when(gossip.poll(eq("n3"), any())).thenReturn(new CompletableFuture<>());
    assertEquals(new ChangeReply.Done("n3"), changer.make(ChangeKind.STEP_DOWN, "", ""));
  }

  @Test
  void aFollowerThatBeginsToStopWhileItCatchesUpGetsNoTransfer() {
    var stopping = TransferTargetTest.report("n2", 500, LeaderPreference.PREFER, "shutting_down");
    var running = TransferTargetTest.report("n2", 400, LeaderPreference.PREFER, "");
    var hasCaughtUp = new AtomicBoolean();
    when(replica.followerIndexes())
        .thenAnswer(
            _ -> {
              hasCaughtUp.set(true);
              return Map.of("n2", 500L, "n3", 500L);
            });
    when(gossip.poll(eq("n2"), any()))
        .thenAnswer(_ -> CompletableFuture.completedFuture(hasCaughtUp.get() ? stopping : running));

    assertEquals("not_transferred", refusalOf(ChangeKind.TRANSFER, "n2"));
    assertEquals(new ChangeReply.Done("n3"), changer.make(ChangeKind.STEP_DOWN, "", ""));
  }

  @Test
  void noTransferBeginsToAFollowerThatHasJustStopped() {
    stop("n2");
    stop("n3");
    assertEquals("not_transferred", refusalOf(ChangeKind.TRANSFER, "n2"));
    assertEquals("no_successor", refusalOf(ChangeKind.STEP_DOWN, ""));
    var _ = verify(replica, never()).transfer(any(), any());
    var back = TransferTargetTest.report("n3", 500, LeaderPreference.NEUTRAL, "");
    when(gossip.poll(eq("n3"), any())).thenAnswer(_ -> CompletableFuture.completedFuture(back));
    assertEquals(new ChangeReply.Done("n3"), changer.make(ChangeKind.STEP_DOWN, "", ""));
  }

  @Test
  void aLeaderThatStepsDownPassesOverAFollowerThatLags() {
    when(replica.followerIndexes()).thenReturn(N2_LAGS);
    assertEquals(new ChangeReply.Done("n3"), changer.make(ChangeKind.STEP_DOWN, "", ""));
  }

  @Test
  void aTransferBeginsOnlyOnceTheFollowerHasCaughtUp() {
    when(replica.followerIndexes()).thenReturn(N2_LAGS).thenReturn(Map.of("n2", 500L));
    assertEquals(new ChangeReply.Done("n2"), changer.make(ChangeKind.TRANSFER, "n2", ""));
    InOrder order = inOrder(replica);
    order.verify(replica, times(2)).followerIndexes();
    var _ = order.verify(replica).transfer(eq("n2"), any());
  }
}
