package io.raftkv.adapters.raft.replica;

import static io.raftkv.races.Race.untraced;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.races.Fields;
import io.raftkv.races.Race;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.impl.ThreadlessServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * A thread reads the state of n1, while n3 takes over with term 2 and commits entry 11. Before
 * that, n1 has an empty log after a snapshot of entry 10 of term 1.
 */
final class ReplicaInfoRaceTest {
  @BeforeAll
  static void loadClasses() {
    Race.trace(Node.class, Replica.class);
    new Node("n1").followSuccessor(); // Lincheck limits the time of each interleaving
  }

  @Test
  void aDeposedLeaderNeverLeadsTheTermOfItsSuccessor() {
    explore("n1", info -> info.term() == 1 || !(info.leads() || info.leaderReady()));
  }

  @Test
  void theCommitIndexAndTheLastEntryFitTheTerm() {
    explore(
        "n2",
        info ->
            info.lastTerm() == (info.lastIndex() == 10 ? 1 : 2)
                && info.lastTerm() <= info.term()
                && info.commitIndex() <= info.lastIndex());
  }

  @Test
  void aFollowerNamesOnlyTheLeaderOfItsTerm() {
    Predicate<ReplicaInfo> rule =
        info -> !Objects.equals(info.leaderId(), info.term() == 1 ? "n3" : "n2");
    explore("n2", rule);
    Race.explore(
        30,
        () -> {
          Node node = untraced(() -> new Node("n2"));
          Race.run(node::followSuccessor, () -> node.check(rule));
        });
  }

  private static void explore(String leader, Predicate<ReplicaInfo> rule) {
    Race.explore(
        60,
        () -> {
          Node node = untraced(() -> new Node(leader));
          Race.run(() -> node.check(rule), node::followSuccessor);
        });
  }

  /** The replica n1. A proxy stands for its log and its state machine. */
  private static final class Node implements InvocationHandler {
    private static final Class<?>[] INTERFACES = {RaftLog.class, StateMachine.class};
    private static final RaftPeerId SUCCESSOR = RaftPeerId.valueOf("n3");
    private static final TermIndex SNAPSHOT = TermIndex.valueOf(1, 10);
    private static final TermIndex ENTRY = TermIndex.valueOf(2, 11);

    private final Replica replica = Fields.allocate(Replica.class);
    private final ThreadlessServer server;
    private volatile boolean hasEntry;

    Node(String leader) {
      Object log = Proxy.newProxyInstance(Node.class.getClassLoader(), INTERFACES, this);
      server =
          ThreadlessServer.ledBy(RaftPeerId.valueOf(leader), (RaftLog) log, (StateMachine) log);
      Fields.set(replica, "division", server);
      var _ = replica.members(); // cached, so that Lincheck does not trace their conversion
    }

    void followSuccessor() {
      server.follow(SUCCESSOR, 2);
      hasEntry = true;
    }

    void check(Predicate<ReplicaInfo> rule) {
      ReplicaInfo info = Objects.requireNonNull(replica.info(false));
      assertTrue(rule.test(info), info::toString);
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
}
