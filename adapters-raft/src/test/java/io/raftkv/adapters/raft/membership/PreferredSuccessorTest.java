package io.raftkv.adapters.raft.membership;

import static io.raftkv.adapters.raft.membership.PreferredSuccessor.CHECKS;
import static io.raftkv.adapters.raft.membership.TransferTargetTest.report;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.message.PeerStatuses;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.admin.Alarm;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.NodeCondition;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests of the decisions of n1, which is neutral. The other voter is n2. */
final class PreferredSuccessorTest {
  private static final int NEVER = 1_000;
  private static final long COMMIT = 5_000;
  private static final Members MEMBERS =
      Members.NONE
          .with("n1", "n1:1", false)
          .with("n2", "n2:1", false)
          .with("learner", "n3:1", true);
  private static final PeerStatus PREFERRING = report("n2", COMMIT, LeaderPreference.PREFER, "");

  private final PreferredSuccessor successor = new PreferredSuccessor();
  private @Nullable NodeCondition own;

  private @Nullable String check(@Nullable String leader, long term, @Nullable PeerStatus report) {
    boolean leads = "n1".equals(leader);
    return successor.check(
        new ReplicaInfo(leads, leads, "", leader, term, COMMIT, COMMIT, term, 0, MEMBERS),
        own,
        name -> report != null && report.nodeId().equals(name) ? report : null);
  }

  private int checksUntilHandover(PeerStatus report) {
    int checks = 1;
    while (checks < NEVER && check("n1", 1, report) == null) {
      checks++;
    }
    return checks;
  }

  @Test
  void onlyABetterVoterThatServesAndKeepsUpTakesOver() {
    for (PeerStatus report :
        List.of(
            report("n2", COMMIT, LeaderPreference.NEUTRAL, ""),
            report("n2", COMMIT, LeaderPreference.AVOID, ""),
            report("n2", COMMIT, LeaderPreference.PREFER, "disk_stalled"),
            report("n2", 100, LeaderPreference.PREFER, ""),
            report("learner", COMMIT, LeaderPreference.PREFER, ""))) {
      assertEquals(NEVER, checksUntilHandover(report), report.toString());
    }
    assertEquals(CHECKS, checksUntilHandover(PREFERRING));
  }

  @Test
  void aSlowLeaderSoonHandsOverToAnyVoterThatIsNotSlow() {
    own =
        new NodeCondition(
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                "",
                List.of(new Alarm("node_slow", "", 0)),
                List.of(),
                LeaderPreference.NEUTRAL,
                0,
                "",
                -1,
                null)
            .with(LeaderPreference.AVOID);
    PeerStatus avoiding = report("n2", COMMIT, LeaderPreference.AVOID, "");
    assertEquals(2, checksUntilHandover(avoiding));
    assertEquals(NEVER, checksUntilHandover(PeerStatuses.with(avoiding, own)));
  }

  @Test
  void aNodeThatComesAndGoesNeverTakesOver() {
    for (int i = 0; i < NEVER; i++) {
      assertNull(check("n1", 1, i % CHECKS == 0 ? null : PREFERRING));
    }
  }

  @Test
  void theWinnerOfAnElectionHandsOverAsSoonAsTheNodeReportsItsTerm() {
    for (int i = 0; i < CHECKS; i++) {
      assertNull(check(null, 1, PREFERRING));
    }
    assertNull(check("n1", 2, PREFERRING));
    assertEquals("n2", check("n1", 1, PREFERRING));
  }

  @Test
  void attemptsBecomeRarerUntilTheNodeHasLedForAWhile() {
    for (int expected : new int[] {10, 20, 40, 80, 160, 320, 320}) {
      assertEquals(expected, checksUntilHandover(PREFERRING));
      successor.attempted("n2");
    }
    for (int i = 0; i < PreferredSuccessor.CHECKS_AS_LEADER; i++) {
      assertNull(check("n2", 1, PREFERRING));
    }
    assertEquals(CHECKS, checksUntilHandover(PREFERRING));
  }
}
