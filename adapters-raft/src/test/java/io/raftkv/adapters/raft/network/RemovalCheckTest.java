package io.raftkv.adapters.raft.network;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.mock;

import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.Release;
import io.raftkv.adapters.raft.message.AdvertisedAddresses;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.options.NetworkOptions;
import io.raftkv.adapters.raft.options.TestMemory;
import io.raftkv.adapters.raft.options.VoterList;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.clock.StoreClock;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * A node gives its replica up only after the current leader has twice reported the same committed
 * members.
 */
final class RemovalCheckTest {
  private final RemovalCheck removalCheck =
      new RemovalCheck(
          new NetworkOptions("n1", "1", "n1:1", List.of(), null, List::of, TestMemory.AMPLE),
          mock());

  /** Returns the report of a node in term 2 that has committed entry 10. */
  private static PeerStatus report(String role, long configuration, String... members) {
    return new PeerStatus(
        "n2",
        new Release("1", 1),
        UUID.randomUUID(),
        Incarnation.initial(UUID.randomUUID()),
        true,
        "n2:1",
        AdvertisedAddresses.NONE,
        role,
        2,
        11,
        10,
        10,
        configuration,
        List.of(members),
        "",
        List.of(),
        0,
        2,
        null,
        List.of(),
        StoreClock.Report.NONE,
        VoterList.NONE);
  }

  private boolean followsTwice(PeerStatus... reports) {
    assertFalse(removalCheck.follows(List.of(reports)));
    return removalCheck.follows(List.of(reports));
  }

  @Test
  void theLeaderMustSayItTwice() {
    assertTrue(followsTwice(report(Leadership.LEADER, 5, "n2")));
  }

  @Test
  void nothingElseCounts() {
    assertFalse(followsTwice());
    assertFalse(followsTwice(report(Leadership.LEADER, 5, "n1", "n2")));
    assertFalse(followsTwice(report(Leadership.FOLLOWER, 5, "n2")));
    assertFalse(followsTwice(report(Leadership.LEADER, 11, "n2")));
    assertFalse(
        followsTwice(
            report(Leadership.LEADER, 5, "n2"), report(Leadership.FOLLOWER, 7, "n1", "n2")));
  }

  @Test
  void aDeposedLeaderDoesNotRemoveAMemberThatCameLater() {
    ReplicaInfo deposed =
        new ReplicaInfo(
            true,
            true,
            Leadership.LEADER,
            "n1",
            1,
            5,
            5,
            1,
            0,
            new Members(Map.of("n1", "n1:1"), Map.of(), 5));
    assertTrue(RemovalCheck.isNewer(report(Leadership.FOLLOWER, 7, "n1", "n2"), deposed));
    assertFalse(RemovalCheck.isNewer(report(Leadership.FOLLOWER, 3, "n1", "n2"), deposed));
  }
}
