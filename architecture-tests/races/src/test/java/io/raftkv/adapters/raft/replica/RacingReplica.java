package io.raftkv.adapters.raft.replica;

import static io.raftkv.races.Race.untraced;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.log.VoteLimit;
import io.raftkv.races.Fields;
import io.raftkv.races.Race;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.impl.ThreadlessServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * The replica n1 in term 1, with an empty log after a snapshot of entry 10. A proxy stands for its
 * log and its state machine.
 */
public final class RacingReplica implements InvocationHandler {
  private static final Class<?>[] INTERFACES = {RaftLog.class, StateMachine.class};
  private static final RaftPeerId SUCCESSOR = RaftPeerId.valueOf("n3");
  private static final TermIndex SNAPSHOT = TermIndex.valueOf(1, 10);
  private static final TermIndex ENTRY = TermIndex.valueOf(2, 11);

  public final CurrentReplica current = new CurrentReplica();
  public final ThreadlessServer server;
  final Replica replica = Fields.allocate(Replica.class);
  final VoteLimit limit = new VoteLimit();
  private volatile boolean hasEntry;

  public RacingReplica(String leader) {
    Object log = Proxy.newProxyInstance(RacingReplica.class.getClassLoader(), INTERFACES, this);
    server = ThreadlessServer.ledBy(RaftPeerId.valueOf(leader), (RaftLog) log, (StateMachine) log);
    Fields.set(replica, "division", server);
    Fields.set(replica, "limit", limit);
    current.set(replica);
    var _ = replica.members(); // cached, so that Lincheck does not trace their conversion
  }

  /** Loads all classes, since Lincheck limits the time of each interleaving. */
  public static void loadClasses() {
    Race.trace(RacingReplica.class, Replica.class, CurrentReplica.class, VoteLimit.class);
    new RacingReplica("n1").followSuccessor();
  }

  /** Lets n3 take over with term 2, and commit entry 11. */
  public void followSuccessor() {
    server.follow(SUCCESSOR, 2);
    hasEntry = true;
  }

  @Override
  public @Nullable Object invoke(Object log, Method method, Object[] arguments) {
    return switch (method.getName()) {
      case "getLastEntryTermIndex" -> hasEntry ? ENTRY : null;
      case "getLastAppliedTermIndex" -> hasEntry ? ENTRY : SNAPSHOT;
      case "getLastCommittedIndex" -> hasEntry ? 11L : 10L;
      case "getStartIndex" -> hasEntry ? 11L : -1L;
      case "getSnapshotIndex" -> 10L;
      case "getLatestSnapshot" -> untraced(() -> new FileListSnapshotInfo(List.of(), SNAPSHOT));
      case "equals" -> false; // Lincheck compares each receiver with its own objects
      case "toString" -> "log";
      default -> throw new UnsupportedOperationException(method.getName());
    };
  }
}
