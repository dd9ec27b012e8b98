package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.AdditionalAnswers.answerVoid;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.when;

import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.StateDigest;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.SyncedFiles;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which threads and memory a shard's replica takes, when idle and for an entry. */
final class ReplicaCostTest extends ReplicaTestCase {
  private static final Duration NEVER = Duration.ofHours(1);

  private final ExecutorService network = Executors.newSingleThreadExecutor();
  private final BlockingQueue<Sent> sent = new LinkedBlockingQueue<>();
  private volatile boolean peerResponds = true;

  private record Sent(Thread thread, AppendEntriesRequestProto request) {}

  @BeforeEach
  void script() throws Exception {
    when(state.view()).thenReturn(new AppliedState(0, -1, 0, 0, 0, new StateDigest(0, 0)));
    CommandBatch batch = mock();
    when(codec.decode(any())).thenReturn(batch);
    var granted = RaftRpcReplyProto.newBuilder().setReplyId(PEER.toByteString()).setSuccess(true);
    var vote = RequestVoteReplyProto.newBuilder().setServerReply(granted).build();
    when(channel.requestVote(any(), any())).thenReturn(CompletableFuture.completedFuture(vote));
    doAnswer(answerVoid(this::confirm)).when(channel).append(any(), any());
  }

  @AfterEach
  void closeNetwork() {
    network.close();
  }

  private void confirm(
      AppendEntriesRequestProto request,
      BiConsumer<AppendEntriesReplyProto, @Nullable Throwable> callback) {
    sent.add(new Sent(Thread.currentThread(), request));
    var reply =
        AppendEntriesReplyProto.newBuilder()
            .setResult(AppendResult.SUCCESS)
            .setFollowerCommit(request.getLeaderCommit())
            .setMatchIndex(
                request.getEntriesCount() == 0
                    ? -1
                    : request.getEntriesList().getLast().getIndex());
    if (peerResponds) {
      network.execute(() -> callback.accept(reply.build(), null));
    }
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertFalse(Thread.currentThread().isInterrupted(), "timed out");
      LockSupport.parkNanos(1_000_000);
    }
  }

  private Replica leader(Duration timeout) throws Exception {
    Replica replica = create(timeout);
    replica.campaign(Duration.ZERO);
    await(divisionOf(replica).getInfo()::isLeaderReady);
    return replica;
  }

  private Replica follower() throws Exception {
    Replica replica = create(NEVER);
    assertEquals(AppendResult.SUCCESS, send(append(1).addEntries(first(1))));
    return replica;
  }

  /** Returns a request with entries of these sizes after the first entry, and commits one. */
  private AppendEntriesRequestProto.Builder entries(int... sizes) {
    var request = append(1).setLeaderCommit(1).setPreviousLog(TermIndex.valueOf(1, 0).toProto());
    for (int i = 0; i < sizes.length; i++) {
      byte[] bytes = new byte[sizes[i]];
      new Random(i).nextBytes(bytes);
      request
          .addEntriesBuilder()
          .setTerm(1)
          .setIndex(i + 1L)
          .getStateMachineLogEntryBuilder()
          .setClientId(ClientId.randomId().toByteString())
          .setLogData(ByteString.copyFrom(bytes));
    }
    return request;
  }

  private static CompletableFuture<Submitted> write(Replica replica) {
    return replica.submit(mock(), ByteBuffer.allocate(1));
  }

  private List<Thread> threads(String suffix) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().contains(group + suffix))
        .toList();
  }

  @Test
  void anIdleLeaderHoldsNoThreadAndWritesAgain() throws Exception {
    try (Replica replica = leader(NEVER)) {
      for (Thread thread : threads("")) {
        assertTrue(thread.join(Duration.ofSeconds(30)), thread.getName());
      }
      assertInstanceOf(Submitted.Applied.class, write(replica).get());
    }
  }

  @Test
  void aFollowersTimeoutHoldsNoThread() throws Exception {
    try (Replica _ = follower()) {
      assertEquals(List.of(), threads("-FollowerState"));
    }
  }

  /** A new loop would not know of the failure, and would write after a torn entry. */
  @Test
  void aFailedLogKeepsItsLoop() throws Exception {
    var file = new CompletableFuture<Object>();
    CodeInjectionForTesting.put(
        SyncedFiles.OPENED,
        (path, _, opened) ->
            path.toString().contains("log_inprogress") && file.complete(opened[0]));
    try (Replica _ = follower()) {
      ((FileChannel) Objects.requireNonNull(((AtomicReference<?>) file.get()).get())).close();
      assertThrows(ExecutionException.class, () -> send(entries(1)));
      var restarted = new CompletableFuture<Boolean>();
      CodeInjectionForTesting.put(LOG_WORKER_RUNS, (_, _, _) -> restarted.complete(true));
      assertFalse(restarted.completeOnTimeout(false, 1_500, TimeUnit.MILLISECONDS).get());
    }
  }

  @Test
  void aLeaderWithoutAMajorityStepsDown() throws Exception {
    try (Replica replica = leader(Duration.ofMillis(200))) {
      peerResponds = false;
      var _ = write(replica);
      await(() -> !replica.leads());
    }
  }

  @Test
  void aLeaderIsReadyWhileVirtualThreadsKeepAllProcessorsBusy() throws Exception {
    AtomicBoolean isBusy = new AtomicBoolean(true);
    for (int i = 0; i < Math.min(8, Runtime.getRuntime().availableProcessors()); i++) {
      Thread.startVirtualThread(
          () -> {
            while (isBusy.get()) {
              Thread.onSpinWait();
            }
          });
    }
    try (Replica _ = leader(NEVER)) {
      assertTrue(sent.stream().anyMatch(one -> one.thread().isVirtual()));
    } finally {
      isBusy.set(false);
    }
  }

  @Test
  void theCallerSendsTheHeartbeatsThatAreDueSoon() throws Exception {
    Thread caller = Thread.currentThread();
    try (Replica replica = leader(NEVER)) {
      replica.sendHeartbeats(Duration.ofMinutes(1));
      assertTrue(sent.stream().noneMatch(one -> one.thread().equals(caller)));
      await(
          () -> {
            replica.sendHeartbeats(NEVER); // the appender may be awake, and take one
            return sent.stream().anyMatch(one -> one.thread().equals(caller));
          });
    }
  }

  @Test
  void anEntryLeavesNothingForRatissClients() throws Exception {
    try (Replica replica = leader(NEVER)) {
      assertInstanceOf(Submitted.Applied.class, write(replica).get());
      RaftServer.Division division = divisionOf(replica);
      for (String cache : List.of("retryCache", "writeIndexCache")) {
        assertEquals(Map.of(), field(field(field(division, cache), "cache"), "localCache"));
      }
      assertTrue(sent.stream().allMatch(one -> one.request().getCommitInfosCount() == 0));
    }
  }

  /** The holder of the log's lock may wait for room in the queue of the log's thread. */
  @Test
  void theLogsThreadRespondsWithoutWaitingForTheLogsLock() throws Exception {
    var mayWrite = new CompletableFuture<Boolean>();
    CodeInjectionForTesting.put(LOG_WORKER_RUNS, (_, _, _) -> mayWrite.join());
    try (Replica replica = create(NEVER)) {
      var response = endpoint().appendEntriesAsync(append(1).addEntries(first(1)).build());
      var responder = response.thenApply(_ -> Thread.currentThread().getName());
      RaftLogBase log = (RaftLogBase) divisionOf(replica).getRaftLog();
      try (var _ = log.writeLock()) {
        mayWrite.complete(true);
        assertTrue(responder.get().endsWith("SegmentedRaftLogWorker"), responder.get());
        assertEquals(-1, response.get().getFollowerCommit());
      }
      await(() -> log.getLastCommittedIndex() == 0);
      assertTrue(endpoint().appendEntriesAsync(entries().build()).isDone(), "a heartbeat");
    }
  }

  @Test
  void entriesOfAllSizesPassASmallWriteBufferInOrder() throws Exception {
    entryBytesMax = 16 << 20;
    var request = entries(10, 3 << 20, 10, 40_000, 65_490, 65_510, 10, 70_000);
    try (Replica replica = follower()) {
      assertEquals(AppendResult.SUCCESS, send(request));
      Object worker = field(divisionOf(replica).getRaftLog(), "fileLogWorker");
      assertEquals(64 << 10, ((ByteBuffer) field(worker, "writeBuffer")).capacity());
    }
    try (Replica replica = open(NEVER, group.getUuid())) {
      for (LogEntryProto entry : request.getEntriesList()) {
        assertEquals(entry, divisionOf(replica).getRaftLog().get(entry.getIndex()));
      }
    }
  }
}
