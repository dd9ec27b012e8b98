package io.raftkv.adapters.raft.replica;

import static io.raftkv.races.Race.untraced;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.races.Fields;
import io.raftkv.races.Race;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.impl.Configurations;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * A thread reads the state of n1, while n3 takes over with term 2 and commits entry 11. Before
 * that, n1 has an empty log after a snapshot of entry 10 of term 1.
 */
final class ReplicaInfoRaceTest {
  @BeforeAll
  static void loadClasses() {
    RacingReplica.loadClasses();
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
          RacingReplica node = untraced(() -> new RacingReplica("n2"));
          Race.run(node::followSuccessor, () -> check(node, rule));
        });
  }

  private static void explore(String leader, Predicate<ReplicaInfo> rule) {
    Race.explore(
        60,
        () -> {
          RacingReplica node = untraced(() -> new RacingReplica(leader));
          Race.run(() -> check(node, rule), node::followSuccessor);
        });
  }

  @Test
  void aRestoredCopyNeverConfirmsWithItsOldTerm() {
    Race.explore(
        20,
        () -> {
          RacingReplica node = untraced(() -> new RacingReplica("n2"));
          node.limit.require(LogPosition.UNKNOWN);
          Race.run(
              () -> assertNotEquals(1, node.replica.confirmingTerm()),
              () -> {
                node.followSuccessor();
                node.limit.require(LogPosition.NONE);
              });
        });
  }

  @Test
  void aChangeOfMembersNeverReplacesALaterList() {
    SetConfigurationRequest request = Fields.allocate(SetConfigurationRequest.class);
    Race.explore(
        20,
        () -> {
          RacingReplica node = untraced(() -> new RacingReplica("n1"));
          Race.run(
              () -> {
                var _ = Configurations.replace(node.server, 0, request);
              },
              node.server::changeMembers);
          assertFalse(node.server.hasReplacedLaterMembers);
        });
  }

  private static void check(RacingReplica node, Predicate<ReplicaInfo> rule) {
    ReplicaInfo info = Objects.requireNonNull(node.replica.info(false));
    assertTrue(rule.test(info), info::toString);
  }
}
