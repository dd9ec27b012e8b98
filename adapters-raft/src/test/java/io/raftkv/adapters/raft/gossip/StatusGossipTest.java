package io.raftkv.adapters.raft.gossip;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContexts;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.member.Release;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.message.PeerStatuses;
import io.raftkv.adapters.raft.options.TestMemory;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.adapters.raft.rpc.PeerGroups;
import io.raftkv.adapters.raft.rpc.TimelineCheck.Caller;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entry 2 adds this node, n2, to the cluster of n1. */
final class StatusGossipTest {
  private static final UUID CLUSTER = new UUID(1, 1);
  private static final Members MEMBERS = new Members(Map.of("n1", "a:1", "n2", "b:1"), Map.of(), 2);

  private final CurrentReplica current = mock();
  private final LocalIdentity identity;
  private final StatusGossip gossip;

  StatusGossipTest(@TempDir Path folder) throws IOException {
    identity = new LocalIdentity("n2", "b:1", new Release("1", 9), folder.resolve("member"), null);
    identity.store(Member.create("n2", CLUSTER, Incarnation.initial(CLUSTER).admittedAt(1)));
    when(current.members()).thenReturn(Members.NONE); // so that no peer is called
    RaftThreads threads = mock();
    doAnswer(
            call -> {
              call.<Runnable>getArgument(0).run();
              return null;
            })
        .when(threads)
        .work(any());
    gossip =
        new StatusGossip(
            GroupContexts.of(identity, current, threads),
            mock(),
            new PeerStatusTable(System::nanoTime),
            mock(),
            mock(),
            new PeerGroups(TestMemory.AMPLE));
  }

  private void hearLeaderThatHasCommitted(long index) {
    var report =
        PeerStatuses.of("n1", CLUSTER, "leader", new LogPosition(3, 2), MEMBERS.names(), index);
    var _ = gossip.handleReport(report, Caller.UNKNOWN);
  }

  private void lead(boolean isReady) {
    when(current.info())
        .thenReturn(new ReplicaInfo(true, isReady, "leader", "n2", 3, 1, 2, 3, 0, MEMBERS));
    gossip.pollAll();
  }

  @Test
  void aFollowerHasJoinedOnlyOnceItsEntryIsCommitted() {
    when(current.info())
        .thenReturn(new ReplicaInfo(false, false, "follower", "n1", 3, 1, 2, 3, 0, MEMBERS));
    hearLeaderThatHasCommitted(1);
    assertFalse(identity.hasJoined());
    hearLeaderThatHasCommitted(2);
    assertTrue(identity.hasJoined());
  }

  @Test
  void anElectionAloneDoesNotMakeANodeAMember() {
    lead(false);
    assertFalse(identity.hasJoined());
    lead(true);
    assertTrue(identity.hasJoined());
  }

  @Test
  void aServerThatKnowsItselfAsADuplicateIsNotTheMember() {
    PeerStatus report = mock();
    StatusGossip asking = spy(gossip);
    doReturn(report).when(asking).memberAt("n1", "c:1");
    assertTrue(asking.isAt("n1", "c:1"));
    when(report.isRemoved()).thenReturn(true);
    assertFalse(asking.isAt("n1", "c:1"));
  }
}
