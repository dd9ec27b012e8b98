package io.raftkv.adapters.raft.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;
import static org.mockito.Mockito.withSettings;

import io.raftkv.adapters.raft.link.Frame;
import io.raftkv.adapters.raft.log.StoredEntries;
import io.raftkv.adapters.raft.message.MessageKinds;
import io.raftkv.adapters.raft.message.OlderReleaseException;
import io.raftkv.adapters.raft.options.TestMemory;
import io.raftkv.adapters.raft.peer.PeerPair;
import io.raftkv.testkit.keys.InvertingCipher;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Raft's messages reach the replica of their group in an order that it can bear, and its responses
 * leave the node only when they are true.
 */
final class RaftRpcHandlerTest {
  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(3, 4));
  private static final RaftPeerId SELF = RaftPeerId.valueOf("n3");
  private static final long SECONDS = 30;
  private static final long TERM = 2;
  private static final long ENTRY = 7;

  private final PeerPair nodes = new PeerPair();
  private final PeerGroups groups = new PeerGroups(TestMemory.AMPLE);
  private final RaftServer server = mock(RaftServer.class);
  private final AtomicLong callIds = new AtomicLong();
  private final AtomicLong term = new AtomicLong(TERM);
  private final AtomicLong flushIndex = new AtomicLong(ENTRY);
  private final AtomicInteger flushIndexReads = new AtomicInteger();
  private final AtomicLong appliedIndex = new AtomicLong();
  private final AtomicLong commitIndex = new AtomicLong();
  private final AtomicInteger calls = new AtomicInteger();
  private final AtomicInteger callsAtOnce = new AtomicInteger();
  private final AtomicInteger mostAtOnce = new AtomicInteger();
  private final List<String> violations = new CopyOnWriteArrayList<>();
  private volatile CountDownLatch firstMayGoOn = new CountDownLatch(0);

  @BeforeEach
  void open() throws IOException {
    open("", GROUP);
    nodes.serve(groups, null);
  }

  private void open(String name, RaftGroupId group) throws IOException {
    RaftServer.Division division =
        mock(
            RaftServer.Division.class,
            withSettings().extraInterfaces(RaftServerAsynchronousProtocol.class));
    DivisionInfo info = mock(DivisionInfo.class);
    when(info.getCurrentTerm()).thenAnswer(_ -> term.get());
    when(info.getLastAppliedIndex()).thenAnswer(_ -> appliedIndex.get());
    when(division.getInfo()).thenReturn(info);
    when(server.getId()).thenReturn(SELF);
    RaftPeer member = RaftPeer.newBuilder().setId("n1").build();
    RaftConfiguration members = mock(RaftConfiguration.class, _ -> member);
    when(division.getRaftConf()).thenReturn(members);
    RaftLog log = mock(RaftLog.class);
    when(log.getLastCommittedIndex()).thenAnswer(_ -> commitIndex.get());
    when(division.getRaftLog()).thenReturn(log);
    when(((RaftServerAsynchronousProtocol) division).appendEntriesAsync(any()))
        .thenAnswer(call -> take(CompletableFuture.completedFuture(success(call.getArgument(0)))));
    when(server.requestVote(any()))
        .thenAnswer(_ -> take(RequestVoteReplyProto.getDefaultInstance()));
    groups.add(name, mock(PeerHandler.class));
    groups.open(
        name,
        group,
        server,
        division,
        new StoredEntries(InvertingCipher.NONE),
        () -> {
          flushIndexReads.incrementAndGet();
          return flushIndex.get();
        },
        () -> null,
        mock(),
        violations::add);
  }

  @AfterEach
  void close() {
    firstMayGoOn.countDown();
    nodes.close();
  }

  /** Stands for a replica that has checked the term and is about to act on the message. */
  private <T> T take(T response) throws InterruptedException {
    mostAtOnce.accumulateAndGet(callsAtOnce.incrementAndGet(), Math::max);
    if (calls.incrementAndGet() == 1) {
      assertTrue(firstMayGoOn.await(SECONDS, TimeUnit.SECONDS));
    }
    callsAtOnce.decrementAndGet();
    return response;
  }

  /** Returns what Ratis answers at once if it has the entries in memory. */
  private static AppendEntriesReplyProto success(AppendEntriesRequestProto request) {
    return AppendEntriesReplyProto.newBuilder()
        .setServerReply(
            RaftRpcReplyProto.newBuilder().setCallId(request.getServerRequest().getCallId()))
        .setResult(AppendResult.SUCCESS)
        .setMatchIndex(request.getEntriesCount() == 0 ? -1 : ENTRY)
        .build();
  }

  private PeerChannel connect() {
    return nodes.connections(null).to(nodes.address());
  }

  private RaftRpcRequestProto.Builder header() {
    return RaftRpcRequestProto.newBuilder()
        .setCallId(callIds.incrementAndGet())
        .setReplyId(SELF.toByteString())
        .setRequestorId(ByteString.copyFromUtf8("n1"))
        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString()));
  }

  private CompletableFuture<AppendEntriesReplyProto> append(
      PeerChannel channel, boolean withEntry) {
    return append(channel, withEntry, "n1");
  }

  private CompletableFuture<AppendEntriesReplyProto> append(
      PeerChannel channel, boolean withEntry, String leader) {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(header().setRequestorId(ByteString.copyFromUtf8(leader)))
            .setLeaderTerm(TERM);
    if (withEntry) {
      request.getPreviousLogBuilder().setTerm(TERM).setIndex(ENTRY - 1);
      request.addEntries(LogEntryProto.newBuilder().setTerm(TERM).setIndex(ENTRY));
    }
    CompletableFuture<AppendEntriesReplyProto> response = new CompletableFuture<>();
    channel.append(
        request.build(),
        (reply, error) -> {
          if (reply == null) {
            response.completeExceptionally(error);
          } else {
            response.complete(reply);
          }
        });
    return response;
  }

  private static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, "timed out");
      LockSupport.parkNanos(1_000_000);
    }
  }

  private CompletableFuture<?> beginAppendThatHangs() {
    firstMayGoOn = new CountDownLatch(1);
    CompletableFuture<?> first = append(connect(), true);
    await(() -> calls.get() == 1);
    return first;
  }

  private void assertOneAfterTheOther(CompletableFuture<?> first, CompletableFuture<?> second)
      throws Exception {
    GuardedReplica replica = Objects.requireNonNull(groups.guarded(GROUP));
    await(() -> replica.hasQueuedMessages() || second.isDone());
    firstMayGoOn.countDown();
    first.get(SECONDS, TimeUnit.SECONDS);
    second.get(SECONDS, TimeUnit.SECONDS);
    assertEquals(2, calls.get());
    assertEquals(1, mostAtOnce.get());
  }

  /** Two nodes take themselves for the leader for a moment, for example after one was paused. */
  @Test
  void appendsOfTwoLeadersComeOneAfterTheOther() throws Exception {
    assertOneAfterTheOther(beginAppendThatHangs(), append(connect(), true));
  }

  @Test
  void aVoteWaitsForTheEndOfAnAppend() throws Exception {
    var vote = RequestVoteRequestProto.newBuilder().setServerRequest(header()).build();
    assertOneAfterTheOther(
        beginAppendThatHangs(), connect().requestVote(vote, Duration.ofSeconds(SECONDS)));
  }

  private CompletableFuture<AppendEntriesReplyProto> repeatUnflushedEntry(PeerChannel channel) {
    flushIndex.set(ENTRY - 1);
    var repeated = append(channel, true);
    await(() -> flushIndexReads.get() > 2 || repeated.isDone());
    assertFalse(repeated.isDone(), "an entry that is on no disk got an answer");
    return repeated;
  }

  @Test
  void aRepeatedEntryIsConfirmedOnceItIsOnDiskAndHeartbeatsPass() throws Exception {
    PeerChannel channel = connect();
    var repeated = repeatUnflushedEntry(channel);
    assertEquals(-1, append(channel, false).get(SECONDS, TimeUnit.SECONDS).getMatchIndex());
    assertFalse(repeated.isDone());

    flushIndex.set(ENTRY);
    AppendEntriesReplyProto reply = repeated.get(SECONDS, TimeUnit.SECONDS);
    assertEquals(AppendResult.SUCCESS, reply.getResult());
    assertEquals(ENTRY, reply.getMatchIndex());
  }

  @Test
  void theFlushOfALaterLeadersEntryConfirmsNothing() throws Exception {
    var repeated = repeatUnflushedEntry(connect());
    term.incrementAndGet();
    flushIndex.set(ENTRY);
    AppendEntriesReplyProto reply = repeated.get(SECONDS, TimeUnit.SECONDS);
    assertEquals(AppendResult.NOT_LEADER, reply.getResult());
    assertEquals(TERM + 1, reply.getTerm());
  }

  @Test
  void aResponseThatBreaksARuleStopsTheNodeInsteadOfLeavingIt() throws Exception {
    PeerChannel channel = connect();
    append(channel, true, "n1").get(SECONDS, TimeUnit.SECONDS);
    var second = append(channel, true, "n2");
    assertThrows(ExecutionException.class, () -> second.get(SECONDS, TimeUnit.SECONDS));
    assertEquals(
        List.of("it has broken a rule of Raft: it followed both n1 and n2 in term 2"), violations);
  }

  @Test
  void aReplicaThatClosesEndsTheWait() {
    var repeated = repeatUnflushedEntry(connect());
    groups.close(server);
    assertThrows(ExecutionException.class, () -> repeated.get(SECONDS, TimeUnit.SECONDS));
  }

  private CompletableFuture<?> appendLarge(long index) {
    return appendLarge(GROUP, index);
  }

  private CompletableFuture<?> appendLarge(RaftGroupId group, long index) {
    var data =
        StateMachineLogEntryProto.newBuilder()
            .setLogData(ByteString.copyFrom(new byte[ApplyBacklog.USEFUL_BYTES / 3]));
    return Objects.requireNonNull(groups.guarded(group))
        .appendEntriesAsync(
            AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header().setRequestorId(ByteString.copyFromUtf8("n1")))
                .setLeaderTerm(TERM)
                .setPreviousLog(TermIndex.valueOf(TERM, index - 1).toProto())
                .addEntries(
                    LogEntryProto.newBuilder().setIndex(index).setStateMachineLogEntry(data))
                .build());
  }

  @Test
  void aFollowerThatLoadsASnapshotStopsTheFlowOfEntries() throws Exception {
    commitIndex.set(2);
    assertTrue(appendLarge(1).isDone());
    assertTrue(appendLarge(1).isDone(), "a repeated entry counts once");
    CompletableFuture<?> second = appendLarge(2);
    assertFalse(second.isDone());

    appliedIndex.set(2);
    second.get(SECONDS, TimeUnit.SECONDS);
    assertTrue(appendLarge(3).isDone());
    assertTrue(appendLarge(4).isDone(), "nothing can be applied before the next commit");
  }

  @Test
  void aLeaderThatWaitsForNoResponseFillsNoHeap() throws Exception {
    commitIndex.set(1);
    var responses = LongStream.rangeClosed(1, 5).mapToObj(this::appendLarge).toList();

    assertEquals(3, calls.get());
    assertFalse(responses.getLast().isDone(), "the leader would repeat the entry at once");
    var heartbeat = append(connect(), false);
    assertEquals(AppendResult.SUCCESS, heartbeat.get(SECONDS, TimeUnit.SECONDS).getResult());

    appliedIndex.set(3);
    assertThrows(
        ExecutionException.class, () -> responses.getLast().get(SECONDS, TimeUnit.SECONDS));
    appendLarge(4).get(SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void groupsShareTheLimitForUnappliedEntries() throws Exception {
    RaftGroupId shard = RaftGroupId.randomId();
    open("shard-1", shard);
    commitIndex.set(1);
    assertTrue(appendLarge(1).isDone());
    var second = appendLarge(shard, 1);
    assertFalse(second.isDone());
    appliedIndex.set(1);
    second.get(SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void aNodeThatHasNotHeardFromThisOneGetsNoVoteButMayHandOverToIt() throws IOException {
    var stranger = new TimelineCheck.Caller(null, false, false);
    RaftRpcRequestProto header = header().build();
    var vote = RequestVoteRequestProto.newBuilder().setServerRequest(header).build();
    var handover = StartLeaderElectionRequestProto.newBuilder().setServerRequest(header).build();
    when(server.startLeaderElection(any()))
        .thenReturn(StartLeaderElectionReplyProto.getDefaultInstance());
    RaftRpcHandler handler = new RaftRpcHandler(groups);

    handler.handle(frame(MessageKinds.VOTE, vote.toByteArray()), stranger, mock());
    handler.handle(frame(MessageKinds.ELECTION, handover.toByteArray()), stranger, mock());

    verify(server, never()).requestVote(any());
    verify(server).startLeaderElection(handover);
  }

  /** The sender would count one member for another whose address it has taken. */
  @Test
  void aMessageForAnotherMemberDoesNotReachTheReplica() {
    when(server.getId()).thenReturn(RaftPeerId.valueOf("n2"));
    var vote = RequestVoteRequestProto.newBuilder().setServerRequest(header()).build();
    for (var reply :
        List.of(
            append(connect(), true), connect().requestVote(vote, Duration.ofSeconds(SECONDS)))) {
      String refusal =
          assertThrows(ExecutionException.class, () -> reply.get(SECONDS, TimeUnit.SECONDS))
              .toString();
      assertTrue(refusal.endsWith("this is n2, not n3"), refusal);
    }
    assertEquals(0, calls.get());
  }

  @Test
  void aNodeOfAnOlderReleaseDoesNotReachTheReplica() throws Exception {
    OlderReleaseException why = mock();
    when(why.getMessage()).thenReturn("too old");
    groups.releases().refuse("n1", why);
    var vote = RequestVoteRequestProto.newBuilder().setServerRequest(header()).build();
    for (var reply :
        List.of(
            append(connect(), true), connect().requestVote(vote, Duration.ofSeconds(SECONDS)))) {
      String refusal =
          assertThrows(ExecutionException.class, () -> reply.get(SECONDS, TimeUnit.SECONDS))
              .toString();
      assertTrue(refusal.endsWith("too old"), refusal);
    }
    assertEquals(0, calls.get());
  }

  private static Frame frame(byte kind, byte[] payload) {
    Frame frame = mock();
    when(frame.kind()).thenReturn(kind);
    when(frame.payload()).thenReturn(payload);
    return frame;
  }
}
