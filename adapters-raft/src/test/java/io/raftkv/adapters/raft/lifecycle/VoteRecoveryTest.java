package io.raftkv.adapters.raft.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.atLeastOnce;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContexts;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.VoteLimit;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Release;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.message.PeerStatuses;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Leadership;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The node n1 has entries up to 5 of term 2, and has lost the end of its log. */
final class VoteRecoveryTest {
  private static final List<String> THREE = List.of("n1", "n2", "n3");

  private final Map<String, PeerStatus> recent = new HashMap<>();
  private final VoteLimit limit = new VoteLimit();
  private final ServingState serving = new ServingState("");
  private final ReplicaSupervisor supervisor = mock();
  private final Replica replica = mock();

  private VoteRecovery recovery(LogPosition required, List<String> names) {
    limit.require(required);
    var members =
        new Members(
            names.stream().collect(Collectors.toMap(name -> name, name -> name)),
            Map.of(),
            names.size());
    CurrentReplica current = mock();
    when(current.get()).thenReturn(replica);
    when(replica.info(false))
        .thenReturn(
            new ReplicaInfo(false, false, Leadership.FOLLOWER, null, 3, 0, 5, 2, 0, members));
    PeerStatusTable reports = mock();
    when(reports.recent(any())).thenAnswer(call -> recent.get(call.<String>getArgument(0)));
    when(reports.all()).thenAnswer(_ -> List.copyOf(recent.values()));
    var identity = new LocalIdentity("n1", "n1:1", new Release("1", 9), Path.of(""), null);
    return new VoteRecovery(
        GroupContexts.of(identity, serving, current), reports, limit, supervisor);
  }

  private void report(String name, String role, long term, long index) {
    recent.put(
        name, PeerStatuses.of(name, new UUID(1, 2), role, new LogPosition(term, index), THREE));
  }

  private void assertWaits(VoteRecovery recovery) throws IOException {
    recovery.tick();
    verify(supervisor, never()).setVoteLimit(any());
    verify(replica, atLeastOnce()).pauseElections();
  }

  private void assertNewLimit(VoteRecovery recovery, long term, long index) throws IOException {
    recovery.tick();
    verify(supervisor).setVoteLimit(new LogPosition(term, index));
  }

  @Test
  void onlyACandidateThatReachesTheLimitGetsAVote() {
    assertFalse(limit.isSet());
    limit.require(new LogPosition(2, 9));
    assertTrue(
        String.valueOf(limit.rejectionReason(new LogPosition(2, 8))).contains("lost its end"));
    assertNull(limit.rejectionReason(new LogPosition(2, 9)));
  }

  @Test
  void theLimitEndsOnceTheLogReachesIt() throws IOException {
    doThrow(new IOException("broken")).when(supervisor).setVoteLimit(any());
    assertNewLimit(recovery(new LogPosition(2, 5), THREE), 2, 5);
    assertEquals(Refusal.LOG_FAILED, serving.refusal());
  }

  @Test
  void entriesAreGivenUpOnlyIfEveryMemberSaysThatItLacksThem() throws IOException {
    VoteRecovery recovery = recovery(new LogPosition(2, 9), THREE);
    report("n2", Leadership.LEADER, 2, 7);
    assertWaits(recovery);
    report("n3", Leadership.FOLLOWER, -1, 7);
    assertWaits(recovery);
    report("n3", Leadership.FOLLOWER, 2, 9);
    assertWaits(recovery);
    report("n3", Leadership.FOLLOWER, 0, -1);
    when(supervisor.hasDroppedLog()).thenReturn(true, false);
    assertWaits(recovery);
    assertNewLimit(recovery, 2, 7);
  }

  @Test
  void anUnknownEndBecomesThatOfALeaderWhomTheOthersFollow() throws IOException {
    VoteRecovery recovery = recovery(LogPosition.UNKNOWN, THREE);
    when(supervisor.hasDroppedLog()).thenReturn(true);
    report("n2", Leadership.LEADER, 3, 12);
    assertWaits(recovery);
    report("n3", Leadership.FOLLOWER, 3, 11);
    report("n2", Leadership.LEADER, -1, 10); // its disk is busy, so it reports an earlier end
    assertWaits(recovery);
    report("n2", Leadership.LEADER, 3, 12);
    assertNewLimit(recovery, 3, 12);
  }

  @Test
  void aCopyOfALoneMemberWaitsForMembersThatJoinedLater() throws IOException {
    VoteRecovery recovery = recovery(LogPosition.UNKNOWN, List.of("n1"));
    assertWaits(recovery);
    assertWaits(recovery);
    report("n2", Leadership.FOLLOWER, 2, 7);
    assertWaits(recovery);
    recent.clear();
    assertNewLimit(recovery, 2, 5);
  }
}
