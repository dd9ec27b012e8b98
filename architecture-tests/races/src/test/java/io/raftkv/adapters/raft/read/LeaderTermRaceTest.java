package io.raftkv.adapters.raft.read;

import static io.raftkv.races.Race.untraced;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.replica.RacingReplica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.port.log.LeaderTerm;
import io.raftkv.races.Fields;
import io.raftkv.races.Race;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The leader of term 1 has itself confirmed, while it is deposed and elected again for term 3. */
final class LeaderTermRaceTest {
  @BeforeAll
  static void loadClasses() {
    RacingReplica.loadClasses();
    Race.trace(LeaseRenewalForwarder.class, LeaderConfirmation.class, LoneVoter.class);
    assertEquals(1, new LoneVoter(new RacingReplica("n1")).leases.confirmed().join());
  }

  /** The leases of term 3 would be ended by a confirmation that precedes their renewals. */
  @Test
  void aConfirmationHoldsOnlyForItsOwnTerm() {
    Race.explore(
        250,
        () -> {
          RacingReplica node = untraced(() -> new RacingReplica("n1"));
          LoneVoter voter = untraced(() -> new LoneVoter(node));
          Race.run(
              () -> {
                long term = voter.leases.confirmed().join();
                assertTrue(term == LeaderTerm.NONE || term == voter.confirmedTerm);
              },
              () -> {
                node.followSuccessor();
                node.server.lead(3);
              });
        });
  }

  private static final class LoneVoter implements LeaderConfirmation.Voters {
    private final RacingReplica node;
    private final LeaseRenewalForwarder leases = Fields.allocate(LeaseRenewalForwarder.class);
    private long confirmedTerm;

    LoneVoter(RacingReplica node) {
      this.node = node;
      Fields.set(leases, "current", node.current);
      Fields.set(leases, "confirmation", new LeaderConfirmation("n1", this));
    }

    @Override
    public @Nullable ReplicaInfo info() {
      return untraced(node.current::info);
    }

    /** Each round ends with this call. */
    @Override
    public long term() {
      confirmedTerm = node.current.term();
      return confirmedTerm;
    }

    @Override
    public CompletableFuture<Long> termAt(String address) {
      throw new AssertionError("there is no other voter");
    }

    @Override
    public void runLater(Runnable task) {}
  }
}
