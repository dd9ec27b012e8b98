package io.raftkv.adapters.raft.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests in which seconds n1, the leader of a shard, asks the other members for reports. */
final class IdleRoundsTest {
  private static final Members MEMBERS =
      new Members(Map.of("n1", "n1:1", "n2", "n2:1", "n3", "n3:1"), Map.of(), 0);

  private long second;
  private long lastIndex;
  private boolean othersAnswer = true;
  private boolean othersCall = true;
  private List<PeerStatus> others = List.of(report("n2"), report("n3"));
  private final PeerStatusTable reports = new PeerStatusTable(this::nanos);
  private final IdleRounds rounds = new IdleRounds(reports);

  private long nanos() {
    return second * 1_000_000_000;
  }

  private static PeerStatus report(String name) {
    PeerStatus report = mock();
    when(report.nodeId()).thenReturn(name);
    when(report.address()).thenReturn(name + ":1");
    when(report.unavailableReason()).thenReturn("");
    return report;
  }

  /** Returns a letter for each second: P for a poll, Y if the leader also yields, else a dot. */
  private String run(int seconds) {
    StringBuilder letters = new StringBuilder();
    for (int i = 0; i < seconds; i++, second++) {
      var info = new ReplicaInfo(true, true, "leader", "n1", 0, 0, lastIndex, 0, 0, MEMBERS);
      boolean yields = reports.reachability().mustYield(info);
      boolean skips = rounds.skips("n1", info, nanos());
      letters.append(yields ? 'Y' : skips ? '.' : 'P');
      for (PeerStatus other : others) {
        if (!skips && othersAnswer) {
          reports.reachability().answered(other.nodeId());
          reports.add(other);
        }
        if (othersCall && second % 4 == 0) {
          reports.reachability().called(other.nodeId());
        }
      }
    }
    return letters.toString();
  }

  @Test
  void anIdleShardPollsEveryFourthSecondUntilItsLogGrows() {
    assertEquals("P...P...P.", run(10));
    lastIndex++;
    assertEquals("PPP", run(3));
  }

  @Test
  void aMemberThatDiffersIsPolledEverySecond() {
    List<Consumer<PeerStatus>> differences =
        List.of(
            report -> when(report.address()).thenReturn("moved:1"),
            report -> when(report.unavailableReason()).thenReturn("disk_stalled"),
            report -> when(report.term()).thenReturn(1L),
            report -> when(report.configurationIndex()).thenReturn(-1L),
            report -> when(report.lastLogIndex()).thenReturn(-1L),
            report -> when(report.appliedIndex()).thenReturn(-1L));
    for (Consumer<PeerStatus> difference : differences) {
      others = List.of(report("n2"), report("n3"));
      difference.accept(others.getLast());
      assertEquals("PPP", run(3));
    }
  }

  @Test
  void aLeaderThatNobodyCallsYieldsAfterFiveChecksAsABusyOneDoes() {
    assertEquals("P.", run(2));
    othersCall = false;
    assertEquals("..PPY", run(5));
  }

  @Test
  void aReportCountsUntilPollsGetNoAnswer() {
    assertEquals("P...", run(4));
    assertNotNull(reports.recent("n2"));
    othersAnswer = false;
    othersCall = false;
    assertEquals("PP", run(2));
    assertNull(reports.recent("n2"));
    assertEquals("PPPPPP", run(6));
  }

  @Test
  void aMemberIsSteadyAfterSomeSecondsWithoutAGap() {
    for (int start = 0; start < 2; start++) {
      var _ = run(3);
      assertFalse(reports.isSteady("n2"));
      var _ = run(2);
      assertTrue(reports.isSteady("n2"));
      second += 10;
      assertFalse(reports.isSteady("n2"));
    }
  }
}
