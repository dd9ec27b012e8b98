package io.raftkv.adapters.raft.replica;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.VoteLimit;
import io.raftkv.adapters.raft.options.TestMemory;
import io.raftkv.adapters.raft.peer.PeerChannels;
import io.raftkv.adapters.raft.rpc.PeerChannel;
import io.raftkv.adapters.raft.rpc.PeerGroups;
import io.raftkv.adapters.raft.rpc.ReplicaEndpoint;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.testkit.keys.InvertingCipher;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.SyncedFiles;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real Ratis server, n1, that begins with an empty log. Its peer n2 is scripted. */
@Timeout(60)
abstract class ReplicaTestCase {
  static final RaftPeerId PEER = RaftPeerId.valueOf("n2");
  private static final Map<String, String> MEMBERS = Map.of("n1", "n1:1", "n2", "n2:1");

  /** Ratis calls this hook with the queue of a log's thread, before that thread reads it. */
  static final String LOG_WORKER_RUNS = "SegmentedRaftLogWorker.runWorker";

  final RaftGroupId group = RaftGroupId.randomId();
  final PeerGroups groups = new PeerGroups(TestMemory.AMPLE);
  final PeerChannel channel =
      mock(
          call ->
              call.getMethod().getReturnType() == CompletableFuture.class
                  ? new CompletableFuture<>()
                  : RETURNS_MOCKS.answer(call));
  final ReplicatedState state = mock();
  final BatchCodec codec = mock();
  final VoteLimit limit = new VoteLimit();
  final AppliedIndex applied = new AppliedIndex();
  final ReplicaEvents events = mock();
  @TempDir Path folder;
  long admitted = -1;
  int entryBytesMax = 1 << 16;

  @AfterEach
  void removeHook() {
    CodeInjectionForTesting.remove(SyncedFiles.OPENED);
    CodeInjectionForTesting.remove(LOG_WORKER_RUNS);
  }

  Replica create(Duration timeout) throws IOException {
    groups.add("shard-1", mock());
    Replica replica = open(timeout, null);
    replica.createGroup(group.getUuid(), MEMBERS);
    return replica;
  }

  Replica open(Duration timeout, @Nullable UUID recovered) throws IOException {
    PeerChannels connections = mock();
    when(connections.to(any())).thenReturn(channel);

    return Replica.open(
        new ReplicaOptions(
            "n1",
            folder,
            timeout,
            timeout.plus(timeout),
            entryBytesMax,
            1 << 16,
            LogPosition.NONE,
            admitted),
        new ReplicaPorts(
            state, mock(), codec, InvertingCipher.NONE, applied, limit, mock(), events),
        new ReplicaNetwork("n1:1", "shard-1", groups, connections),
        recovered,
        MEMBERS);
  }

  ReplicaEndpoint endpoint() {
    return new ReplicaEndpoint(groups, group);
  }

  RaftRpcRequestProto.Builder header() {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(PEER.toByteString())
        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString()));
  }

  static void awaitWaitOrEnd(Thread thread) {
    while (thread.getState() == Thread.State.RUNNABLE) {
      LockSupport.parkNanos(1_000_000);
    }
  }

  static RaftServer.Division divisionOf(Replica replica) throws ReflectiveOperationException {
    return (RaftServer.Division) field(replica, "division");
  }

  /** Returns Ratis's {@code followerState} or {@code leaderState}. */
  static Object roleOf(Replica replica, String name) throws ReflectiveOperationException {
    var state = (AtomicReference<?>) field(field(divisionOf(replica), "role"), name);
    return Objects.requireNonNull(state.get());
  }

  static Object field(Object owner, String name) throws ReflectiveOperationException {
    var field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  AppendEntriesRequestProto.Builder append(long term) {
    return AppendEntriesRequestProto.newBuilder().setServerRequest(header()).setLeaderTerm(term);
  }

  static LogEntryProto.Builder first(long term) {
    var members = ProtoUtils.toRaftPeerProtos(Members.peers(MEMBERS));
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setConfigurationEntry(RaftConfigurationProto.newBuilder().addAllPeers(members));
  }

  AppendResult send(AppendEntriesRequestProto.Builder request) throws Exception {
    return endpoint().appendEntriesAsync(request.build()).get(30, TimeUnit.SECONDS).getResult();
  }
}
