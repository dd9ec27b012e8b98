package io.raftkv.adapters.raft.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.admin.Cluster.Cause;
import io.raftkv.application.api.admin.Cluster.Election;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ElectionHistoryTest {
  private final ElectionHistory history = new ElectionHistory();

  @Test
  void sameLeaderInTheSameTermIsNoElection() {
    assertTrue(history.recordLeader("n1", 1));
    assertFalse(history.recordLeader("n1", 1));
    assertEquals(1, history.changes());
    assertTrue(history.recordLeader("n2", 2));
    assertTrue(history.recordLeader("n2", 3), "a new term is a new election");
    assertEquals(3, history.changes());
    assertEquals("n1", history.all().get(1).oldLeaderId());
  }

  @Test
  void requestsExplainTheElectionsThatTheyCause() {
    assertTrue(history.recordLeader("n1", 1));
    history.explainLeader("n2", 1, Cause.TRANSFER); // before this node hears of the new leader
    assertTrue(history.recordLeader("n2", 2));
    assertTrue(history.recordLeader("n1", 3));
    history.explainLeader("n1", 2, Cause.STEP_DOWN); // after it
    history.explainLeader("n1", 3, Cause.TRANSFER); // the node led already
    assertTrue(history.recordLeader("n2", 4));
    assertEquals(
        List.of(Cause.ELECTION, Cause.TRANSFER, Cause.STEP_DOWN, Cause.ELECTION),
        history.all().stream().map(Election::cause).toList());
  }

  @Test
  void droppedElectionsStillCount() {
    for (int term = 1; term <= 250; term++) {
      assertTrue(history.recordLeader("n" + term % 3, term));
    }
    assertEquals(250, history.changes());
    assertEquals(100, history.all().size());
    assertEquals(250, history.all().getLast().term());
  }
}
