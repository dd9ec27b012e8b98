package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.after;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.log.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.Segments;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.SyncedFiles;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the elections and the log of a new replica. */
final class NewReplicaTest extends ReplicaTestCase {
  @Test
  void anOwnElectionDoesNotUndoAVoteOnDisk() throws Exception {
    var preVote = new CompletableFuture<RequestVoteReplyProto>();
    when(channel.requestVote(any(), any())).thenReturn(preVote);
    var election = new CompletableFuture<Thread>();
    var mayWrite = new CompletableFuture<Boolean>();
    try (Replica replica = create(Duration.ofMillis(200))) {
      verify(channel, timeout(30_000).atLeastOnce()).requestVote(any(), any());
      replica.pauseElections(); // so that this election is its only one
      CodeInjectionForTesting.put(
          SyncedFiles.OPENED,
          (file, _, _) ->
              ((Path) file).startsWith(folder)
                  && election.complete(Thread.currentThread())
                  && mayWrite.join());
      var granted = RaftRpcReplyProto.newBuilder().setReplyId(PEER.toByteString()).setSuccess(true);
      preVote.complete(RequestVoteReplyProto.newBuilder().setServerReply(granted).build());
      Thread writing = election.get(); // is about to store its own vote in term 1

      var request = RequestVoteRequestProto.newBuilder().setServerRequest(header());
      request.setCandidateTerm(9).getCandidateLastEntryBuilder().setTerm(8);
      var vote = new FutureTask<>(() -> endpoint().requestVote(request.build()));
      awaitWaitOrEnd(Thread.ofPlatform().start(vote));
      mayWrite.complete(true);
      assertTrue(vote.get().getServerReply().getSuccess());
      writing.join();

      Path file = folder.resolve(group.getUuid() + "/current/raft-meta");
      assertEquals(
          "[term=9, votedFor=n2]",
          Files.readAllLines(file).stream()
              .filter(line -> line.contains("="))
              .sorted()
              .toList()
              .toString());
    }
  }

  @Test
  void aCandidateFollowsALeaderWithoutWaitingForItsVotes() throws Exception {
    when(channel.requestVote(any(), any())).thenReturn(new CompletableFuture<>());
    try (Replica replica = create(Duration.ofHours(1))) {
      replica.campaign(Duration.ZERO);
      verify(channel, timeout(30_000)).requestVote(any(), any());
      var followed = new FutureTask<>(() -> send(append(3).setLeaderCommit(-1)));
      Thread.ofPlatform().daemon().start(followed);
      assertEquals(AppendResult.SUCCESS, followed.get(30, TimeUnit.SECONDS));
    }
  }

  @Test
  void anElectionWaitsForOthersOfTheProcessAndReturnsItsPermitWithoutAMajority() throws Exception {
    var field =
        Class.forName("org.apache.ratis.server.impl.ElectionTimer").getDeclaredField("ELECTIONS");
    field.setAccessible(true);
    Semaphore elections = (Semaphore) field.get(null);
    when(channel.requestVote(any(), any())).thenReturn(new CompletableFuture<>());
    elections.acquire(4);
    try (Replica replica = create(Duration.ofMillis(100))) {
      while (!elections.hasQueuedThreads() && !Thread.currentThread().isInterrupted()) {
        Thread.onSpinWait();
      }
      assertTrue(divisionOf(replica).getInfo().isFollower());

      elections.release();
      elections.acquire(); // after the replica, since the semaphore is fair
      verify(channel, timeout(30_000).atLeastOnce()).requestVote(any(), any());
    } finally {
      elections.release(4);
    }
  }

  @Test
  void thePoolsOfAnIdleReplicaHaveNoThreads() throws Exception {
    var before = Thread.getAllStackTraces().keySet();
    try (Replica _ = create(Duration.ofHours(1))) {
      assertEquals(AppendResult.SUCCESS, send(append(1).setLeaderCommit(-1)));
      for (Thread thread : Thread.getAllStackTraces().keySet()) {
        if (!before.contains(thread) && thread.getName().startsWith("n1-")) {
          assertTrue(thread.join(Duration.ofSeconds(30)), thread.getName());
        }
      }
      assertEquals(AppendResult.SUCCESS, send(append(1).setLeaderCommit(-1).addEntries(first(1))));
    }
  }

  /** Ratis takes a request without a previous entry as proof that the first entries match. */
  @Test
  void aHeartbeatCommitsNoEntryThatItDoesNotName() throws Exception {
    try (Replica _ = create(Duration.ofHours(1))) {
      assertEquals(AppendResult.SUCCESS, send(append(1).setLeaderCommit(-1).addEntries(first(1))));
      assertEquals(AppendResult.SUCCESS, send(append(2).setLeaderCommit(0)));
      assertEquals(AppendResult.SUCCESS, send(append(2).setLeaderCommit(0).addEntries(first(2))));
    }
  }

  /** Makes n2 send a first entry that names these members. */
  private void configure(
      List<String> voters, List<String> learners, List<String> oldVoters, List<String> oldLearners)
      throws Exception {
    var entry = LogEntryProto.newBuilder().setTerm(1);
    entry
        .getConfigurationEntryBuilder()
        .addAllPeers(peers(voters))
        .addAllListeners(peers(learners))
        .addAllOldPeers(peers(oldVoters))
        .addAllOldListeners(peers(oldLearners));
    assertEquals(AppendResult.SUCCESS, send(append(1).setLeaderCommit(-1).addEntries(entry)));
  }

  private static List<RaftPeerProto> peers(List<String> names) {
    return names.stream()
        .map(
            name ->
                RaftPeer.newBuilder()
                    .setId(name)
                    .setAddress(name + ":1")
                    .build()
                    .getRaftPeerProto())
        .toList();
  }

  /** Lets n1 win an election, and returns the nodes to which it sends entries. */
  private Set<String> followersAfterElection(Replica replica) throws Exception {
    when(channel.requestVote(any(), any()))
        .thenAnswer(
            call -> {
              RequestVoteRequestProto request = call.getArgument(0);
              var granted =
                  RaftRpcReplyProto.newBuilder()
                      .setReplyId(request.getServerRequest().getReplyId())
                      .setSuccess(true);
              return CompletableFuture.completedFuture(
                  RequestVoteReplyProto.newBuilder().setServerReply(granted).build());
            });
    assertTrue(replica.forgetLeader("n2", 1));
    replica.campaign(Duration.ZERO);
    while (!replica.leads() && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(1_000_000);
    }
    synchronized (divisionOf(replica)) {
      return replica.followerIndexes().keySet();
    }
  }

  /** A leftover appender would keep the node from joining again under this leader. */
  @Test
  void aLeaderThatIsElectedDuringARemovalForgetsTheRemovedNode() throws Exception {
    try (Replica replica = create(Duration.ofHours(1))) {
      configure(List.of("n1", "n2"), List.of(), List.of("n1", "n2", "n3"), List.of());
      assertEquals(Set.of("n2"), followersAfterElection(replica));
    }
  }

  @Test
  void aLeaderCanBeElectedDuringAPromotion() throws Exception {
    try (Replica replica = create(Duration.ofHours(1))) {
      configure(List.of("n1", "n2", "n3"), List.of(), List.of("n1", "n2"), List.of("n3"));
      assertEquals(Set.of("n2", "n3"), followersAfterElection(replica));
    }
  }

  @Test
  void twoVotersCannotChangeAtOnce() throws Exception {
    try (Replica replica = create(Duration.ofHours(1))) {
      Members two = replica.members();
      Members three = two.with("n3", "n3:1", false);
      Members four = three.with("n4", "n4:1", false);
      var refused = new AdminResult.Failed("only one voter can be added or removed at a time");
      assertEquals(refused, replica.change(two, four).get());
      assertEquals(refused, replica.change(four, two).get());
      assertEquals(refused, replica.change(two, three.without("n2")).get());
      assertEquals(new AdminResult.NotLeader(), replica.change(two, three).get());
    }
  }

  @Test
  void anOutdatedListOfMembersUndoesNoChangeOfAnAddress() throws Exception {
    try (Replica replica = create(Duration.ofHours(1))) {
      configure(List.of("n1"), List.of(), List.of(), List.of());
      assertEquals(Set.of(), followersAfterElection(replica));
      while (!divisionOf(replica).getInfo().isLeaderReady()
          && !Thread.currentThread().isInterrupted()) {
        LockSupport.parkNanos(1_000_000);
      }
      Members before = replica.members();
      assertEquals(
          new AdminResult.Done(), replica.change(before, before.with("n1", "n1:2", false)).get());
      assertInstanceOf(AdminResult.Failed.class, replica.change(before, before).get());
      assertEquals("n1:2", replica.members().address("n1"));
    }
  }

  @Test
  void aRestoredCopyConfirmsNoLeaderUntilItHasThePresentTerm() throws Exception {
    try (Replica replica = create(Duration.ofHours(1))) {
      limit.require(LogPosition.UNKNOWN);
      assertEquals(AppendResult.SUCCESS, send(append(1).setLeaderCommit(-1)));
      assertEquals(-1, replica.confirmingTerm());
      limit.require(new LogPosition(2, 7));
      assertEquals(-1, replica.confirmingTerm());
      assertEquals(AppendResult.SUCCESS, send(append(2).setLeaderCommit(-1)));
      assertEquals(2, replica.confirmingTerm());
    }
  }

  /** Ratis would begin an election, and close the replica because it has no vote. */
  @Test
  void aLearnerNeverStands() throws Exception {
    try (Replica replica = create(Duration.ofHours(1))) {
      assertTrue(wouldStand(replica));
      configure(List.of("n2"), List.of("n1"), List.of(), List.of());
      assertFalse(wouldStand(replica));
    }
  }

  /** Ratis would close the replica, which refuses all entries until its restart. */
  @Test
  void aReplicaThatItsLogDoesNotNameYetNeverStands() throws Exception {
    try (Replica replica = create(Duration.ofHours(1))) {
      configure(List.of("n2"), List.of(), List.of(), List.of());
      assertFalse(wouldStand(replica));
    }
  }

  /** The other tests ask our hook. This one shows that Ratis's timer asks it too. */
  @Test
  void theTimeoutsOfAnAbstainingReplicaBeginNoElection() throws Exception {
    admitted = 1;
    try (Replica replica = create(Duration.ofMillis(50))) {
      verify(channel, after(500).never()).requestVote(any(), any());
      replica.abstainBefore(-1);
      verify(channel, timeout(30_000).atLeastOnce()).requestVote(any(), any());
    }
  }

  private static boolean wouldStand(Replica replica) throws Exception {
    Object timer = roleOf(replica, "followerState");
    var isDue =
        Class.forName("org.apache.ratis.server.impl.ElectionTimer")
            .getDeclaredMethod("isDue", timer.getClass(), TimeDuration.class);
    isDue.setAccessible(true);
    return (boolean) isDue.invoke(null, timer, TimeDuration.ZERO);
  }

  @Test
  void aRestartedLearnerVotesIfItHasMissedItsPromotion() throws Exception {
    try (Replica _ = create(Duration.ofHours(1))) {
      configure(List.of("n2"), List.of("n1"), List.of(), List.of());
    }
    try (Replica _ = open(Duration.ofHours(1), group.getUuid())) {
      var request = RequestVoteRequestProto.newBuilder().setServerRequest(header());
      request.setCandidateTerm(2).getCandidateLastEntryBuilder().setTerm(1).setIndex(1);
      assertTrue(endpoint().requestVote(request.build()).getServerReply().getSuccess());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCandidateThatIsNoKnownVoterNeedsANewerLog(boolean isLearner) throws Exception {
    try (Replica replica = create(Duration.ofHours(1))) {
      configure(List.of("n1", "n3"), isLearner ? List.of("n2") : List.of(), List.of(), List.of());
      for (boolean isPreVote : List.of(true, false)) {
        for (int lastIndex = 0; lastIndex <= 1; lastIndex++) {
          var request =
              RequestVoteRequestProto.newBuilder().setServerRequest(header()).setPreVote(isPreVote);
          request.setCandidateTerm(2).getCandidateLastEntryBuilder().setTerm(1).setIndex(lastIndex);
          if (!isLearner) { // without a timeline, it may be of an earlier cluster
            assertThrows(IOException.class, () -> endpoint().requestVote(request.build()));
          }
          var response =
              isLearner
                  ? endpoint().requestVote(request.build())
                  : divisionOf(replica).getRaftServer().requestVote(request.build());
          assertEquals(lastIndex == 1, response.getServerReply().getSuccess());
        }
      }
    }
  }

  /** The first entry names an earlier n1, whose data are lost, and n2, which was removed since. */
  @Test
  void aReaddedNodeTakesNoPartInElectionsUntilItsLogReachesItsAdmission() throws Exception {
    admitted = 1;
    groups.add("shard-1", mock());
    var vote = RequestVoteRequestProto.newBuilder().setServerRequest(header()).setPreVote(true);
    vote.setCandidateTerm(2).getCandidateLastEntryBuilder().setTerm(1).setIndex(9);
    try (Replica replica = open(Duration.ofHours(1), null)) {
      replica.createGroup(group.getUuid(), Map.of());
      var prefix = append(1).setInitializing(true).setLeaderCommit(-1).addEntries(first(1));
      assertEquals(AppendResult.SUCCESS, send(prefix));
      assertThrows(ServerNotReadyException.class, () -> endpoint().requestVote(vote.build()));
    }
    try (Replica replica = open(Duration.ofHours(1), group.getUuid())) {
      assertAll(
          () -> assertFalse(endpoint().requestVote(vote.build()).getServerReply().getSuccess()),
          () -> assertFalse(wouldStand(replica)));
      replica.campaign(Duration.ZERO);
      assertTrue(divisionOf(replica).getInfo().isFollower());

      var rest = append(1).setLeaderCommit(-1).addEntries(first(1).setIndex(1));
      rest.getPreviousLogBuilder().setTerm(1).setIndex(0);
      assertEquals(AppendResult.SUCCESS, send(rest));
      assertTrue(endpoint().requestVote(vote.build()).getServerReply().getSuccess());
      assertTrue(wouldStand(replica));
    }
  }

  /**
   * A stale leader, which still lists the earlier n1, ends the state in which Ratis refuses votes.
   */
  @Test
  void aNodeAbstainsFromItsAdmissionOn() throws Exception {
    groups.add("shard-1", mock());
    try (Replica replica = open(Duration.ofHours(1), null)) {
      replica.abstainBefore(1);
      replica.createGroup(group.getUuid(), Map.of());
      assertEquals(AppendResult.SUCCESS, send(append(1).setLeaderCommit(-1).addEntries(first(1))));
      assertFalse(wouldStand(replica));
    }
  }

  @Test
  void aNodeThatHasMissedTheEndOfItsJoinVotes() throws Exception {
    groups.add("shard-1", mock());
    try (Replica replica = open(Duration.ofHours(1), null)) {
      replica.createGroup(group.getUuid(), Map.of());
      assertEquals(
          AppendResult.SUCCESS,
          send(append(1).setInitializing(true).setLeaderCommit(-1).addEntries(first(1))));
      var vote = RequestVoteRequestProto.newBuilder().setServerRequest(header());
      vote.setCandidateTerm(2).getCandidateLastEntryBuilder().setTerm(1).setIndex(1);
      assertTrue(endpoint().requestVote(vote.build()).getServerReply().getSuccess());
    }
  }

  @Test
  void aShardKeepsEntriesBeyondItsShareOfTheHeapOnlyOnDisk() throws Exception {
    try (Replica replica = create(Duration.ofHours(1))) {
      var request = append(1).setLeaderCommit(-1).addEntries(first(1));
      for (int index = 1; index <= 20; index++) { // a closed segment and the open one
        request
            .addEntriesBuilder()
            .setTerm(1)
            .setIndex(index)
            .getStateMachineLogEntryBuilder()
            .setClientId(ClientId.randomId().toByteString())
            .setLogData(ByteString.copyFrom(new byte[5_000]));
      }
      assertEquals(AppendResult.SUCCESS, send(request));
      RaftLog log = divisionOf(replica).getRaftLog();
      List<LogEntryProto> cached = new ArrayList<>();
      for (int index = 0; index <= 20; index++) {
        cached.add(log.get(index));
      }

      new CacheTrimmer(log, () -> -1, () -> 0).used(1);
      assertSame(cached.get(1), log.get(1), "an entry that may not be on disk stays");
      new CacheTrimmer(log, log::getFlushIndex, () -> 12_000).used(6_000);
      assertSame(cached.getLast(), log.get(20));
      replica.emptyIdleCache();
      for (LogEntryProto entry : cached) {
        if (entry.getIndex() == 20) {
          Segments.closeOpen(divisionOf(replica));
          replica.emptyIdleCache();
        }
        assertNotSame(entry, log.get(entry.getIndex()));
        assertEquals(entry, log.get(entry.getIndex()));
      }
      var more = append(1).setLeaderCommit(-1).addEntries(first(1).setIndex(21));
      more.getPreviousLogBuilder().setTerm(1).setIndex(20);
      assertEquals(AppendResult.SUCCESS, send(more));
    }
  }
}
