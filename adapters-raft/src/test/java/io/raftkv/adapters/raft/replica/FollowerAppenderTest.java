package io.raftkv.adapters.raft.replica;

import static java.lang.Thread.State.BLOCKED;
import static java.lang.Thread.State.TERMINATED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.ArgumentMatchers.longThat;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doCallRealMethod;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.log.StoredEntries;
import io.raftkv.adapters.raft.rpc.PeerChannel;
import io.raftkv.application.budget.SharedLimit;
import io.raftkv.testkit.keys.InvertingCipher;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Responses that are lost or late. An entry is sent again, even if no later entry follows. */
final class FollowerAppenderTest {
  private static final long ENTRY = 5;

  private final RaftTransport transport = mock(RaftTransport.class);
  private final PeerChannel channel = mock(PeerChannel.class);
  private final List<Long> sent = new ArrayList<>();
  private final List<BiConsumer<AppendEntriesReplyProto, Throwable>> responses = new ArrayList<>();
  private final Semaphore wakeUps = spy(new Semaphore(0));
  private final FollowerAppender sender;
  private long nextIndex = ENTRY;
  private long heartbeatMillis = 100;

  FollowerAppenderTest() {
    RaftServer.Division division = mock(RaftServer.Division.class, RETURNS_DEEP_STUBS);
    when(division.getRaftServer().getProperties()).thenReturn(new RaftProperties());
    when(division.getThreadGroup()).thenReturn(Thread.currentThread().getThreadGroup());
    FollowerInfo follower = mock(FollowerInfo.class, RETURNS_DEEP_STUBS);
    when(follower.getMatchIndex()).thenReturn(ENTRY - 1);
    doAnswer(call -> nextIndex = call.<Long>getArgument(0)).when(follower).setNextIndex(anyLong());
    doAnswer(call -> nextIndex = call.<Long>getArgument(0))
        .when(follower)
        .increaseNextIndex(anyLong());
    StoredEntries stored = new StoredEntries(InvertingCipher.NONE);
    sender =
        spy(
            new FollowerAppender(
                division, mock(LeaderState.class), follower, transport, stored, _ -> {}, wakeUps));
  }

  @BeforeEach
  void connect() throws IOException {
    when(transport.channel(any())).thenReturn(channel);
    when(channel.unsent()).thenReturn(new SharedLimit(Long.MAX_VALUE).newShare());
    when(transport.deadline()).thenReturn(Duration.ofHours(1));
    when(channel.isFlowing()).thenReturn(true);
    doAnswer(
            call -> {
              sent.add(call.<AppendEntriesRequestProto>getArgument(0).getEntries(0).getIndex());
              return responses.add(call.getArgument(1));
            })
        .when(channel)
        .append(any(), any());
    doAnswer(_ -> nextIndex <= ENTRY).when(sender).hasAppendEntries();
    doAnswer(_ -> nextIndex <= ENTRY).when(sender).shouldSendAppendEntries();
    doReturn(0L).when(sender).getHeartbeatWaitTimeMs();
    doReturn(null).when(sender).shouldNotifyToInstallSnapshot();
    doReturn(
            AppendEntriesRequestProto.newBuilder()
                .addEntries(LogEntryProto.newBuilder().setIndex(ENTRY))
                .build())
        .when(sender)
        .newAppendEntriesRequest(anyLong(), anyBoolean());
  }

  /** Lets the appender's thread do one round of its work. */
  private void runOnce() throws Exception {
    doReturn(true).doReturn(false).when(sender).isRunning();
    sender.run();
  }

  @Test
  void theOnlyRequestIsRepeatedAfterItsConnectionBroke() throws Exception {
    runOnce();
    runOnce();
    assertEquals(List.of(ENTRY), sent);
    responses.getFirst().accept(null, new IOException("connection reset"));
    runOnce();
    assertEquals(List.of(ENTRY, ENTRY), sent);
  }

  /** A leader that stepped down for such a follower would leave the cluster without a leader. */
  @Test
  void anOutdatedFollowerCountsAsSilentUntilItIsUpgraded() throws Exception {
    doThrow(new OutdatedMemberException("too old")).when(transport).channel(any());
    doReturn(true).doReturn(true).doReturn(false).when(sender).isRunning();
    sender.run();
    assertEquals(List.of(), sent);
    verify(sender.getFollower().getErrorState(), times(2)).updateErrorCount(true);

    doReturn(channel).when(transport).channel(any());
    runOnce();
    assertEquals(List.of(ENTRY), sent);
  }

  /** Only a request with entries makes a follower say that its snapshot is further. */
  @Test
  void thePauseAfterManyRefusalsEndsBeforeAHeartbeatIsDue() throws Exception {
    int timeoutMillis = 120;
    RaftServer.Division division = sender.getServer();
    FollowerInfo follower = sender.getFollower();
    when(division.properties().minRpcTimeoutMs()).thenReturn(timeoutMillis);
    when(follower.getErrorState().getErrorCountToDelay()).thenReturn(1_000);
    doReturn(true).doReturn(true).doReturn(false).when(sender).isRunning();
    sender.run();
    verify(wakeUps)
        .tryAcquire(
            longThat(millis -> millis > 1 && millis < timeoutMillis / 2),
            eq(TimeUnit.MILLISECONDS));
  }

  @Test
  void aFollowerThatCatchesUpGetsOnlySoManyBytesAtOnce() throws Exception {
    runOnce();
    var batch =
        StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(new byte[5 << 20]));
    var entry = LogEntryProto.newBuilder().setIndex(ENTRY + 1).setStateMachineLogEntry(batch);
    doReturn(AppendEntriesRequestProto.newBuilder().addEntries(entry).build())
        .when(sender)
        .newAppendEntriesRequest(anyLong(), anyBoolean());
    doReturn(true).when(sender).shouldSendAppendEntries();
    doReturn(true).when(sender).hasAppendEntries();
    doReturn(true).when(sender).isRunning();
    var reply = AppendEntriesReplyProto.newBuilder().setMatchIndex(ENTRY + 1).build();

    responses.getFirst().accept(reply, null);
    assertEquals(3, sent.size());
    responses.get(1).accept(reply, null);
    assertEquals(4, sent.size());
  }

  @Test
  void aStalledNodeGetsOnlyHeartbeatsUntilItHasRoom() throws Exception {
    SharedLimit.Share own = new SharedLimit(100).newShare();
    when(channel.unsent()).thenReturn(own);
    doReturn(null).when(sender).newAppendEntriesRequest(anyLong(), eq(true));
    own.set(101); // of other groups
    runOnce();
    verify(sender).newAppendEntriesRequest(anyLong(), eq(true));
    assertEquals(List.of(), sent);

    own.set(0);
    runOnce();
    assertEquals(List.of(ENTRY), sent);
    assertFalse(own.isExceeded());
  }

  @Test
  void aStalledNodeHoldsUpNoEntriesForAnother() throws Exception {
    SharedLimit limit = new SharedLimit(100);
    limit.newShare().set(1_000);
    when(channel.unsent()).thenReturn(limit.newShare());
    runOnce();
    assertEquals(List.of(ENTRY), sent);
  }

  private void commitWithoutFollower() throws IOException {
    nextIndex = ENTRY + 1;
    RaftLog log = sender.getRaftLog();
    FollowerInfo follower = sender.getFollower();
    when(log.getLastCommittedIndex()).thenReturn(ENTRY);
    when(follower.getLastRpcSendTime()).thenReturn(Timestamp.currentTime().addTimeMs(-100));
    doReturn(AppendEntriesRequestProto.getDefaultInstance())
        .when(sender)
        .newAppendEntriesRequest(anyLong(), anyBoolean());
    doAnswer(call -> responses.add(call.getArgument(1))).when(channel).append(any(), any());
  }

  @Test
  void aResponseWithoutTheCommitWakesTheAppender() throws Exception {
    commitWithoutFollower();
    doAnswer(
            _ -> { // the appender asks this just before it sleeps
              responses.getFirst().accept(AppendEntriesReplyProto.getDefaultInstance(), null);
              assertEquals(1, wakeUps.availablePermits());
              return 0L;
            })
        .when(sender)
        .getHeartbeatWaitTimeMs();
    runOnce();
    verify(sender).notifyLogAppender();
  }

  @Test
  void aSlowFollowerGetsOneHeartbeatAboutACommitAtATime() throws Exception {
    commitWithoutFollower();
    runOnce();
    runOnce();
    assertEquals(1, responses.size());

    responses.getFirst().accept(AppendEntriesReplyProto.getDefaultInstance(), null);
    runOnce();
    assertEquals(2, responses.size());

    responses.getLast().accept(null, new IOException("connection reset"));
    runOnce();
    assertEquals(3, responses.size());
  }

  @Test
  void aResponseToAStoppedAppenderSendsNothing() throws Exception {
    runOnce();
    nextIndex = ENTRY; // as if the log had a further entry
    responses.getFirst().accept(AppendEntriesReplyProto.getDefaultInstance(), null);
    assertEquals(List.of(ENTRY), sent);
  }

  @Test
  void aLateResponseMovesTheNextIndexOnlyBetweenTwoRequests() throws Exception {
    runOnce();
    nextIndex = ENTRY; // the entry is to be sent again
    FollowerInfo follower = sender.getFollower();
    when(follower.updateMatchIndex(ENTRY)).thenReturn(true);
    var reply = AppendEntriesReplyProto.newBuilder().setMatchIndex(ENTRY).build();
    Thread network = new Thread(() -> responses.getFirst().accept(reply, null));
    Semaphore responding = new Semaphore(0);
    Semaphore sending = new Semaphore(0);
    doAnswer(
            _ -> {
              responding.release();
              sending.acquire();
              return null;
            })
        .when(follower)
        .updateLastRpcResponseTime();
    doAnswer(
            _ -> {
              sending.release();
              while (!Set.of(BLOCKED, TERMINATED).contains(network.getState())) {
                Thread.onSpinWait();
              }
              verify(follower, never()).updateNextIndex(anyLong());
              return null;
            })
        .when(sender)
        .newAppendEntriesRequest(anyLong(), anyBoolean());
    network.start();
    responding.acquire();
    runOnce();
    network.join();
    verify(follower).updateNextIndex(ENTRY + 1);
  }

  @Test
  void aRequestWithoutAnyAnswerIsRepeatedOnceTheFollowerHasHadTimeForIt() throws Exception {
    runOnce();
    when(transport.deadline()).thenReturn(Duration.ofMillis(-1));
    when(channel.isFlowing()).thenReturn(false);
    runOnce();
    assertEquals(List.of(ENTRY), sent);
    when(channel.isFlowing()).thenReturn(true);
    runOnce();
    assertEquals(List.of(ENTRY, ENTRY), sent);
  }

  @Test
  void aRequestIsNotRepeatedWhileItsBytesStillArrive() throws Exception {
    runOnce();
    when(transport.deadline()).thenReturn(Duration.ofMillis(-1));
    when(channel.isFlowing()).thenReturn(true);
    when(channel.progressReports()).thenReturn(1L);
    runOnce();
    assertEquals(List.of(ENTRY), sent);
    runOnce();
    assertEquals(List.of(ENTRY, ENTRY), sent);
  }

  /** Lets the appender make its own requests, from a log of entries of this size. */
  private List<LogEntryProto> request(int entryBytes, LongConsumer onRead) throws IOException {
    var batch =
        StateMachineLogEntryProto.newBuilder()
            .setLogData(ByteString.copyFrom(new byte[entryBytes]));
    RaftLog log = sender.getRaftLog();
    FollowerInfo follower = sender.getFollower();
    LeaderState leader = sender.getLeaderState();
    when(follower.getNextIndex()).thenAnswer(_ -> nextIndex);
    when(log.getNextIndex()).thenReturn(100L);
    when(log.get(anyLong()))
        .thenAnswer(
            call -> {
              long index = call.getArgument(0);
              onRead.accept(index);
              return LogEntryProto.newBuilder()
                  .setIndex(index)
                  .setStateMachineLogEntry(batch)
                  .build();
            });
    when(leader.newAppendEntriesRequestProto(any(), any(), any(), anyLong()))
        .thenAnswer(
            call ->
                AppendEntriesRequestProto.newBuilder().addAllEntries(call.getArgument(1)).build());
    doAnswer(_ -> heartbeatMillis).when(sender).getHeartbeatWaitTimeMs();
    doCallRealMethod().when(sender).newAppendEntriesRequest(anyLong(), anyBoolean());
    return Objects.requireNonNull(sender.newAppendEntriesRequest(1, false)).getEntriesList();
  }

  @Test
  void entriesAreSentAlthoughTheDiskTookUntilTheNextHeartbeat() throws IOException {
    assertEquals(
        4, request((int) RequestSize.FIRST_BYTES / 4 - 100, _ -> heartbeatMillis = -1).size());
  }

  /** Ratis evicts all other segments, and would read a whole one again for each entry. */
  @Test
  void onlyTheFollowersNextEntryIsRead() throws IOException {
    assertEquals(100 - ENTRY, request(10, index -> assertEquals(nextIndex, index)).size());
  }

  @Test
  void aLargeEntryIsSentAlone() throws IOException {
    assertEquals(1, request(9_000_000, _ -> {}).size());
  }

  @Test
  void aCommitIsAnnouncedOnceWithoutAResponseOrAWakeUp() throws Exception {
    runOnce();
    commitWithoutFollower();
    var heartbeat = AppendEntriesRequestProto.newBuilder().setLeaderCommit(ENTRY).build();
    doReturn(heartbeat).when(sender).newAppendEntriesRequest(anyLong(), anyBoolean());
    when(channel.announce(heartbeat)).thenReturn(true);
    doAnswer(
            _ -> { // the appender asks this just before it sleeps
              doReturn(true).doReturn(false).when(sender).isRunning();
              responses.getFirst().accept(AppendEntriesReplyProto.getDefaultInstance(), null);
              assertEquals(0, wakeUps.availablePermits());
              return 0L;
            })
        .doReturn(0L)
        .when(sender)
        .getHeartbeatWaitTimeMs();

    runOnce();
    verify(channel).announce(heartbeat);
    runOnce();
    verify(channel).announce(heartbeat);
    assertEquals(1, responses.size());
  }

  /** The follower would take this node for the leader of that term, and refuse the real one. */
  @Test
  void aDeposedLeaderSendsNoNoticeWithTheTermOfItsSuccessor() throws Exception {
    doReturn(true).when(sender).isRunning();
    doReturn(TermIndex.valueOf(1, ENTRY)).when(sender).shouldNotifyToInstallSnapshot();
    doAnswer(
            _ -> {
              doReturn(false).when(sender).isRunning();
              return InstallSnapshotRequestProto.newBuilder().setLeaderTerm(2).build();
            })
        .when(sender)
        .newInstallSnapshotNotificationRequest(any());
    sender.run();
    verify(channel, never()).notifyInstallSnapshot(any(), any());
  }
}
