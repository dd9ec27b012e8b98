package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.after;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.VoteLimit;
import io.raftkv.adapters.raft.options.TestMemory;
import io.raftkv.adapters.raft.peer.PeerChannels;
import io.raftkv.adapters.raft.rpc.PeerChannel;
import io.raftkv.adapters.raft.rpc.PeerGroups;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.testkit.keys.InvertingCipher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.GroupsService;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ApplyThreads;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.Segments;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.DataBlockingQueue;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.SyncedFiles;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of a real Ratis server, n1, that begins with an empty log. Its peer n2 is scripted. */
@Timeout(60)
final class NewReplicaTest {
  private static final RaftPeerId PEER = RaftPeerId.valueOf("n2");
  private static final Map<String, String> MEMBERS = Map.of("n1", "n1:1", "n2", "n2:1");

  /** Ratis calls this hook with the queue of a log's thread, before that thread reads it. */
  private static final String LOG_WORKER_RUNS = "SegmentedRaftLogWorker.runWorker";

  private final RaftGroupId group = RaftGroupId.randomId();
  private final PeerGroups groups = new PeerGroups(TestMemory.AMPLE);
  private final PeerChannel channel =
      mock(
          call ->
              call.getMethod().getReturnType() == CompletableFuture.class
                  ? new CompletableFuture<>()
                  : RETURNS_MOCKS.answer(call));
  private final ReplicatedState state = mock();
  private final BatchCodec codec = mock();
  @TempDir private Path folder;
  private long admitted = -1;

  @AfterEach
  void removeHook() {
    CodeInjectionForTesting.remove(SyncedFiles.OPENED);
    CodeInjectionForTesting.remove(LOG_WORKER_RUNS);
  }

  private Replica create(Duration timeout) throws IOException {
    groups.add("shard-1", mock());
    Replica replica = open(timeout, null);
    replica.createGroup(group.getUuid(), MEMBERS);
    return replica;
  }

  private Replica open(Duration timeout, @Nullable UUID recovered) throws IOException {
    PeerChannels connections = mock();
    when(connections.to(any())).thenReturn(channel);

    return Replica.open(
        new ReplicaOptions(
            "n1",
            folder,
            timeout,
            timeout.plus(timeout),
            1 << 16,
            1 << 16,
            LogPosition.NONE,
            admitted),
        new ReplicaPorts(
            state,
            mock(),
            codec,
            InvertingCipher.NONE,
            new AppliedIndex(),
            new VoteLimit(),
            mock()),
        new ReplicaNetwork("n1:1", "shard-1", groups, connections),
        recovered,
        MEMBERS);
  }

  private GroupsService.Replica endpoint() {
    return Objects.requireNonNull(groups.replica(group));
  }

  private RaftRpcRequestProto.Builder header() {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(PEER.toByteString())
        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString()));
  }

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

  private static void awaitWaitOrEnd(Thread thread) {
    while (thread.getState() == Thread.State.RUNNABLE) {
      LockSupport.parkNanos(1_000_000);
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
    GroupsService.Replica endpoint = endpoint();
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

  private static RaftServer.Division divisionOf(Replica replica)
      throws ReflectiveOperationException {
    var field = Replica.class.getDeclaredField("division");
    field.setAccessible(true);
    return (RaftServer.Division) field.get(replica);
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
        .noneMatch(NewReplicaTest::joinsApplyThread)) {
      LockSupport.parkNanos(1_000_000);
    }

    mayFail.complete(new AssertionError("an error that reaches Ratis"));
    assertTrue(closing.get(20, TimeUnit.SECONDS));
    assertTrue(applyThread.join(Duration.ofSeconds(20)));
  }

  /** Ratis would make a thread that was stopped from outside wait for itself. */
  @Test
  void anApplyThreadThatClosesItsReplicaItselfIsLeftAlone() throws Exception {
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
      long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
      while (applyThread.isAlive()) {
        ApplyThreads.endIfFailed(division);
        assertTrue(System.nanoTime() < deadline, "the apply thread waits for itself");
      }
    }
  }

  private static boolean joinsApplyThread(StackTraceElement[] calls) {
    return Stream.of(calls).anyMatch(call -> call.getMethodName().equals("stopAndJoin"))
        && calls[0].getMethodName().startsWith("wait");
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

  private AppendEntriesRequestProto.Builder append(long term) {
    return AppendEntriesRequestProto.newBuilder().setServerRequest(header()).setLeaderTerm(term);
  }

  private static LogEntryProto.Builder first(long term) {
    var members = ProtoUtils.toRaftPeerProtos(Members.peers(MEMBERS));
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setConfigurationEntry(RaftConfigurationProto.newBuilder().addAllPeers(members));
  }

  private AppendResult send(AppendEntriesRequestProto.Builder request) throws Exception {
    return endpoint().appendEntriesAsync(request.build()).get(30, TimeUnit.SECONDS).getResult();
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
    String name = divisionOf(replica).getMemberId() + "-FollowerState";
    Thread timer =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getName().equals(name))
            .findAny()
            .orElseThrow();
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
