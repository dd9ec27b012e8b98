package io.raftkv.adapters.raft.gossip;

import static io.raftkv.adapters.raft.gossip.InboundReachability.CHECKS;
import static io.raftkv.adapters.raft.gossip.InboundReachability.CHECKS_BETWEEN_ATTEMPTS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.admin.Leadership;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The node n1 notices when calls to the leader fail although the leader's own calls work. */
final class InboundReachabilityTest {
  private static final Members MEMBERS =
      new Members(Map.of("n1", "a:1", "n2", "b:1", "n3", "c:1"), Map.of(), 0);
  private static final List<String> BOTH = List.of("n2", "n3");

  private final InboundReachability reachability = new InboundReachability();

  /** Makes checks, and returns how many of them ask for a transfer of the leadership. */
  private int check(int times, String leader, List<String> answering, List<String> calling) {
    boolean leads = leader.equals("n1");
    String role = leads ? Leadership.LEADER : Leadership.FOLLOWER;
    ReplicaInfo info = new ReplicaInfo(leads, leads, role, leader, 1, 0, 0, 1, 0, MEMBERS);
    int transfers = 0;
    for (int i = 0; i < times; i++) {
      answering.forEach(reachability::answered);
      calling.forEach(reachability::called);
      transfers += reachability.mustYield(info) ? 1 : 0;
    }
    return transfers;
  }

  @Test
  void aLeaderThatNobodyCallsHandsOverAndTriesAgainLater() {
    assertEquals(0, check(100, "n1", BOTH, BOTH));
    assertEquals(0, check(CHECKS - 1, "n1", BOTH, List.of()));
    assertEquals(1, check(1, "n1", BOTH, List.of()));
    assertEquals(0, check(CHECKS_BETWEEN_ATTEMPTS - 1, "n1", BOTH, List.of()));
    assertEquals(1, check(1, "n1", BOTH, List.of()));
    assertFalse(reachability.cannotCallLeader());
  }

  @Test
  void aLeaderStaysWhileAMajorityCanCallIt() {
    assertEquals(0, check(100, "n1", BOTH, List.of("n2")));
  }

  @Test
  void aLeaderStaysIfTheOthersCouldElectNobody() {
    assertEquals(0, check(100, "n1", List.of("n2"), List.of()));
  }

  @Test
  void aFollowerKnowsThatItCannotCallItsLeaderUntilAnotherNodeLeads() {
    assertEquals(0, check(100, "n2", BOTH, BOTH));
    assertEquals(0, check(CHECKS - 1, "n2", List.of("n3"), BOTH));
    assertFalse(reachability.cannotCallLeader());
    assertEquals(0, check(1, "n2", List.of("n3"), BOTH));
    assertTrue(reachability.cannotCallLeader());
    assertEquals(0, check(100, "n3", List.of("n3"), BOTH));
    assertFalse(reachability.cannotCallLeader());
  }

  @Test
  void aMemberIsUnheardOnlyWhileItAnswersWithoutCalling() {
    assertEquals(0, check(100, "n2", List.of("n2"), List.of()));
    assertTrue(reachability.isUnheard("n2"));
    assertFalse(reachability.isUnheard("n3"), "it may be down");
    assertEquals(0, check(1, "n2", BOTH, BOTH));
    assertFalse(reachability.isUnheard("n2"));
  }

  @Test
  void oneAnswerOfTheLeaderIsEnough() {
    assertEquals(0, check(100, "n2", List.of(), BOTH));
    assertEquals(0, check(1, "n2", BOTH, BOTH));
    assertFalse(reachability.cannotCallLeader());
  }
}
