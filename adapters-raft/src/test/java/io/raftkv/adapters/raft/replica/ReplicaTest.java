package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.AdditionalAnswers.answerVoid;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.VoteLimit;
import io.raftkv.adapters.raft.options.TestMemory;
import io.raftkv.adapters.raft.peer.PeerChannels;
import io.raftkv.adapters.raft.rpc.PeerChannel;
import io.raftkv.adapters.raft.rpc.PeerGroups;
import io.raftkv.adapters.raft.rpc.ReplicaEndpoint;
import io.raftkv.application.budget.SharedLimit;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.testkit.keys.InvertingCipher;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests of a real Ratis server, n1, whose only peer n2 is scripted. The replica begins with a
 * snapshot and an empty log. Its timeouts are so long that only the test starts an election.
 */
final class ReplicaTest {
  private static final RaftPeerId PEER = RaftPeerId.valueOf("n2");
  private static final Map<String, String> MEMBERS = Map.of("n1", "n1:1", "n2", "n2:1");
  private static final Duration NEVER = Duration.ofHours(1);
  private static final long SECONDS = 30;
  private static final long SNAPSHOT = 100;
  private static final long FIRST = SNAPSHOT + 1;

  /** Ratis takes a second to close, which the next test need not wait for. */
  private static final List<Future<?>> CLOSING = new ArrayList<>();

  @TempDir static Path folders;

  private final RaftGroupId group = RaftGroupId.randomId();
  private final Path folder = folders.resolve(group.toString());
  private final ReplicatedState state = mock();
  private final SnapshotStore snapshots = mock();
  private final ReplicaEvents events = mock();
  private final PeerChannels connections = mock();
  private final PeerChannel channel = mock();
  private final CommandBatch batch = mock();
  private final PeerGroups groups = new PeerGroups(TestMemory.AMPLE);
  private final AppliedIndex applied = new AppliedIndex();
  private final ExecutorService network = Executors.newSingleThreadExecutor();
  private final AtomicBoolean appenderFails = new AtomicBoolean();
  private volatile AppliedState newest = view(SNAPSHOT);
  private Replica replica;

  private static AppliedState view(long index) {
    return new AppliedState(1, index, 0, 0, 0, new StateDigest(0, 0));
  }

  @BeforeEach
  void create() throws Exception {
    when(state.view()).thenReturn(view(SNAPSHOT));
    when(snapshots.newest()).thenAnswer(_ -> newest);
    when(snapshots.load(any())).thenAnswer(_ -> newest);
    when(connections.to(any())).thenAnswer(_ -> connect());
    var granted = RaftRpcReplyProto.newBuilder().setReplyId(PEER.toByteString()).setSuccess(true);
    var vote = RequestVoteReplyProto.newBuilder().setServerReply(granted).build();
    when(channel.requestVote(any(), any())).thenReturn(CompletableFuture.completedFuture(vote));
    when(channel.unsent()).thenReturn(new SharedLimit(Long.MAX_VALUE).newShare());
    doAnswer(answerVoid(this::confirm)).when(channel).append(any(), any());
    groups.add("", mock());
    replica = open(false);
    replica.createGroup(group.getUuid(), MEMBERS);
  }

  @AfterEach
  void close() {
    CLOSING.add(
        network.submit(
            () -> {
              replica.close();
              return network.shutdownNow();
            }));
  }

  @AfterAll
  static void awaitClosed() throws Exception {
    for (Future<?> closing : CLOSING) {
      closing.get(SECONDS, TimeUnit.SECONDS);
    }
  }

  private Replica open(boolean exists) throws IOException {
    LogPosition end = new LogPosition(1, newest.appliedIndex());
    return Replica.open(
        new ReplicaOptions("n1", folder, NEVER, NEVER.plus(NEVER), 1 << 16, 1 << 16, end, -1),
        new ReplicaPorts(
            state,
            snapshots,
            mock(),
            InvertingCipher.NONE,
            applied,
            new VoteLimit(),
            mock(),
            events),
        new ReplicaNetwork("n1:1", "", groups, connections),
        exists ? group.getUuid() : null,
        MEMBERS);
  }

  private PeerChannel connect() {
    if (Thread.currentThread().getName().contains("LogAppenderDaemon")
        && appenderFails.getAndSet(false)) {
      throw new IllegalStateException("stands for an entry that was purged while it was read");
    }
    return channel;
  }

  /** Confirms all entries, but no commit, so that the leader's appender keeps sending. */
  private void confirm(
      AppendEntriesRequestProto request,
      BiConsumer<AppendEntriesReplyProto, @Nullable Throwable> callback) {
    long match =
        request.getEntriesCount() == 0 ? -1 : request.getEntriesList().getLast().getIndex();
    var reply =
        AppendEntriesReplyProto.newBuilder().setResult(AppendResult.SUCCESS).setMatchIndex(match);
    network.execute(() -> callback.accept(reply.build(), null));
  }

  private ReplicaEndpoint endpoint() {
    return new ReplicaEndpoint(groups, group);
  }

  private RaftRpcRequestProto.Builder header() {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(PEER.toByteString())
        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString()));
  }

  private static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, "timed out");
      LockSupport.parkNanos(1_000_000);
    }
  }

  private void elect() throws IOException {
    var last = TermIndex.valueOf(1, SNAPSHOT).toProto();
    var request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(header())
            .setLeaderLastEntry(last);
    assertTrue(endpoint().startLeaderElection(request.build()).getServerReply().getSuccess());
    await(() -> applied.get() == FIRST);
  }

  /** Makes n1 a leader that has a later snapshot, and must send n2 its log from the beginning. */
  private void resendLog(int entries, InstallSnapshotResult peersResponse) throws IOException {
    var reply =
        InstallSnapshotReplyProto.newBuilder().setResult(peersResponse).setSnapshotIndex(SNAPSHOT);
    when(channel.notifyInstallSnapshot(any(), any()))
        .thenReturn(CompletableFuture.completedFuture(reply.build()));
    elect();
    for (int i = 0; i < entries; i++) {
      var _ = replica.submit(batch, ByteBuffer.allocate(1));
    }
    await(() -> applied.get() == FIRST + entries);
    newest = view(FIRST + entries);
    replica.forgetMatch("n2", SNAPSHOT);
  }

  private void awaitMatch(long index) {
    await(() -> replica.followerIndexes().getOrDefault("n2", -1L) == index);
  }

  @Test
  void aFollowerWhoseSnapshotEndsJustBeforeTheLogGetsEntries() throws IOException {
    int entries = 1_000; // a follower that lacks fewer gets them without a check for snapshots
    resendLog(entries, InstallSnapshotResult.ALREADY_INSTALLED);
    awaitMatch(FIRST + entries);
  }

  @Test
  void aFollowerThatNeedsNoSnapshotGoesOnAfterTheFirstEntry() throws IOException {
    resendLog(1, InstallSnapshotResult.SNAPSHOT_UNAVAILABLE);
    awaitMatch(FIRST + 1);
  }

  @Test
  void aLeaderWhoseAppenderHasFailedCommitsOrStepsDown() throws IOException {
    elect();
    appenderFails.set(true);
    await(() -> !appenderFails.get());
    var _ = replica.submit(batch, ByteBuffer.allocate(1));
    await(() -> !replica.leads() || applied.get() > FIRST);
  }

  @Test
  void entriesAfterAnotherSnapshotThanTheFollowersAreAnsweredWithItsNextIndex() throws Exception {
    for (long index : List.of(FIRST - 10, FIRST + 10)) {
      var request =
          AppendEntriesRequestProto.newBuilder().setServerRequest(header()).setLeaderTerm(1);
      request.addEntriesBuilder().setTerm(1).setIndex(index);
      var response = endpoint().appendEntriesAsync(request.build()).get(SECONDS, TimeUnit.SECONDS);
      assertEquals(AppendResult.INCONSISTENCY, response.getResult());
      assertEquals(FIRST, response.getNextIndex());
    }
  }

  private AppendResult heartbeat(long term) throws Exception {
    var request =
        AppendEntriesRequestProto.newBuilder().setServerRequest(header()).setLeaderTerm(term);
    return endpoint()
        .appendEntriesAsync(request.build())
        .get(SECONDS, TimeUnit.SECONDS)
        .getResult();
  }

  @Test
  void aLeaderIsFollowedOnlyOnceItsTermIsOnDisk() throws Exception {
    Path log = folder.resolve(group.getUuid().toString()).resolve("current");
    Path obstacle = Files.createDirectory(log.resolve("raft-meta.tmp"));
    for (int attempt = 0; attempt < 3; attempt++) {
      assertThrows(ExecutionException.class, () -> heartbeat(5));
    }
    Files.delete(obstacle);
    assertEquals(AppendResult.SUCCESS, heartbeat(5));
    assertTrue(Files.readAllLines(log.resolve("raft-meta")).contains("term=5"));
  }

  private InstallSnapshotResult notifyOfSnapshot(long term) throws IOException {
    var first =
        NotificationProto.newBuilder()
            .setFirstAvailableTermIndex(TermIndex.valueOf(1, 150).toProto());
    var request =
        InstallSnapshotRequestProto.newBuilder().setServerRequest(header()).setLeaderTerm(term);
    return endpoint().installSnapshot(request.setNotification(first).build()).getResult();
  }

  private void fetchSnapshot(long term) throws Exception {
    CompletableFuture<@Nullable AppliedState> fetched = new CompletableFuture<>();
    when(events.fetchSnapshot(any(), anyLong())).thenReturn(fetched);
    assertEquals(InstallSnapshotResult.IN_PROGRESS, notifyOfSnapshot(term));
    assertEquals(AppendResult.INCONSISTENCY, heartbeat(term));
    newest = view(200);
    fetched.complete(newest);
  }

  @Test
  void aSnapshotIsInUseOnceItsLeaderHasAskedAgain() throws Exception {
    fetchSnapshot(1);
    assertEquals(InstallSnapshotResult.SNAPSHOT_INSTALLED, notifyOfSnapshot(1));
    await(() -> applied.get() == 200);
  }

  @Test
  void aSnapshotIsInUseEvenIfTheNextLeaderNeverAsks() throws Exception {
    fetchSnapshot(1);
    assertEquals(201, appendAfterSnapshot(2).get(SECONDS, TimeUnit.SECONDS).getMatchIndex());
    await(() -> applied.get() == 200);
    verify(state).install(any(), eq(newest));
    verify(events).fetchSnapshot(any(), anyLong());
  }

  @Test
  void aLeaderThatAsksAfterItsHeartbeatHasInstalledTheSnapshotLearnsOfIt() throws Exception {
    fetchSnapshot(1);
    assertEquals(AppendResult.SUCCESS, heartbeat(1));
    assertEquals(InstallSnapshotResult.ALREADY_INSTALLED, notifyOfSnapshot(1));
    await(() -> applied.get() == 200);
  }

  @Test
  void aDeposedLeaderInstallsNoSnapshot() throws Exception {
    fetchSnapshot(2);
    assertEquals(AppendResult.NOT_LEADER, heartbeat(1));
    assertEquals(InstallSnapshotResult.SNAPSHOT_INSTALLED, notifyOfSnapshot(2));
  }

  @Test
  void aFetchedSnapshotIsInstalledByARestart() throws Exception {
    fetchSnapshot(1);
    replica.close();
    replica = open(true);
    verify(state).install(any(), eq(newest));
    assertEquals(AppendResult.SUCCESS, heartbeat(2));
  }

  private CompletableFuture<AppendEntriesReplyProto> appendAfterSnapshot(long term) {
    long previous = newest.appliedIndex();
    var request =
        AppendEntriesRequestProto.newBuilder().setServerRequest(header()).setLeaderTerm(term);
    request.setPreviousLog(TermIndex.valueOf(1, previous).toProto());
    var entry =
        StateMachineLogEntryProto.newBuilder().setClientId(ClientId.randomId().toByteString());
    request.addEntriesBuilder().setTerm(term).setIndex(previous + 1).setStateMachineLogEntry(entry);
    return endpoint().appendEntriesAsync(request.build());
  }

  @Test
  void entriesAreConfirmedAfterASnapshotHasDroppedAQueuedTruncation() throws Exception {
    var mayWrite = new CompletableFuture<Boolean>();
    doAnswer(_ -> mayWrite.join()).when(events).writing();
    var _ = appendAfterSnapshot(1);
    verify(events, timeout(SECONDS * 1_000)).writing();
    var _ = appendAfterSnapshot(2);
    fetchSnapshot(2);
    assertEquals(InstallSnapshotResult.SNAPSHOT_INSTALLED, notifyOfSnapshot(2));
    mayWrite.complete(true);

    assertEquals(201, appendAfterSnapshot(2).get(SECONDS, TimeUnit.SECONDS).getMatchIndex());
  }
}
