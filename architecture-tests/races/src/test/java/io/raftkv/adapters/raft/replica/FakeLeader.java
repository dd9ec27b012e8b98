package io.raftkv.adapters.raft.replica;

import static io.raftkv.races.Race.untraced;

import io.raftkv.adapters.raft.log.StoredEntries;
import io.raftkv.adapters.raft.rpc.PeerChannel;
import io.raftkv.testkit.keys.InvertingCipher;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.TimelessFollowerInfo;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * The leader of two nodes, around a real appender. Its log begins with entry 0, which the follower
 * has. It notifies the appender when Ratis does: of each new entry, and of each new commit index.
 *
 * <p>A proxy stands for Ratis's wide interfaces, because Lincheck would trace a mock's own code.
 */
final class FakeLeader implements InvocationHandler, FollowerAppender.Transport {
  private static final Class<?>[] INTERFACES = {
    RaftServer.class,
    RaftServer.Division.class,
    DivisionInfo.class,
    DivisionProperties.class,
    RaftLog.class,
    RaftConfiguration.class,
    LeaderState.class
  };

  final FakeFollower follower = new FakeFollower();
  final FollowerAppender appender;
  volatile boolean leads = true;
  volatile Duration deadline = Duration.ofHours(1);
  private final FollowerInfo progress = new TimelessFollowerInfo();
  private final AtomicLong nextIndex = new AtomicLong(1);
  private volatile long commitIndex;
  private volatile long term = 1;
  private long startIndex;

  FakeLeader(Semaphore wakeUps) {
    Object ratis =
        untraced(() -> Proxy.newProxyInstance(FakeLeader.class.getClassLoader(), INTERFACES, this));
    appender =
        new FollowerAppender(
            (RaftServer.Division) ratis,
            (LeaderState) ratis,
            progress,
            this,
            new StoredEntries(InvertingCipher.NONE),
            _ -> commit(),
            wakeUps);
  }

  void addEntry() {
    nextIndex.incrementAndGet();
    appender.notifyLogAppender();
  }

  /** Adds entries, and removes those that the follower needs next. */
  void purgeLog() {
    nextIndex.set(10);
    startIndex = 9;
  }

  void followSuccessor() {
    term = 2;
  }

  private void commit() {
    commitIndex = progress.getMatchIndex();
    appender.notifyLogAppender();
  }

  @Override
  public PeerChannel channel(RaftPeerId member) {
    return follower;
  }

  @Override
  public Duration deadline() {
    return deadline;
  }

  @Override
  public @Nullable Object invoke(Object ratis, Method method, Object[] arguments) {
    return switch (method.getName()) {
      case "getRaftServer", "getInfo", "properties", "getRaftLog", "getRaftConf" -> ratis;
      case "getProperties" -> untraced(RaftProperties::new);
      case "minRpcTimeoutMs" -> 3_600_000;
      case "isAlive", "isOpened" -> true;
      case "isLeader" -> leads && term == 1;
      case "getCurrentTerm" -> term;
      case "getMemberId" ->
          untraced(
              () ->
                  RaftGroupMemberId.valueOf(
                      RaftPeerId.valueOf("leader"), RaftGroupId.emptyGroupId()));
      case "getCurrentPeers", "getPreviousPeers" -> List.of();
      case "isFollowerBootstrapping" -> false;
      case "getLogEntryIndex" -> 0L;
      case "getStartIndex" -> startIndex;
      case "getNextIndex" -> nextIndex.get();
      case "getLastCommittedIndex" -> commitIndex;
      case "getTermIndex" -> untraced(() -> TermIndex.valueOf(1, (Long) arguments[0]));
      case "get" -> untraced(() -> entry((Long) arguments[0]));
      case "newAppendEntriesRequestProto" ->
          untraced(() -> request((List<?>) arguments[1], (TermIndex) arguments[2]));
      case "onFollowerCommitIndex" -> {
        if (progress.updateCommitIndex((Long) arguments[1])) {
          appender.notifyLogAppender();
        }
        yield null;
      }
      case "checkHealth" -> {
        if (startIndex > 0) {
          leads = false; // the appender would repeat its notice without a pause
        }
        yield null;
      }
      case "getThreadGroup", "onAppendEntriesReply" -> null;
      case "equals" -> false; // Lincheck compares each receiver with its own objects
      case "toString" -> "leader";
      case "getStateMachine" -> null; // so no cache counts the entries
      default -> throw new UnsupportedOperationException(method.getName());
    };
  }

  private static LogEntryProto entry(long index) {
    LogEntryProto entry = LogEntryProto.newBuilder().setTerm(1).setIndex(index).build();
    var _ =
        entry.getSerializedSize(); // remembered, so that Lincheck does not trace its computation
    return entry;
  }

  private AppendEntriesRequestProto request(List<?> entries, @Nullable TermIndex previous) {
    AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder();
    entries.forEach(entry -> request.addEntries((LogEntryProto) entry));
    if (previous != null) {
      request.setPreviousLog(previous.toProto());
    }
    return request.setLeaderCommit(commitIndex).build();
  }
}
