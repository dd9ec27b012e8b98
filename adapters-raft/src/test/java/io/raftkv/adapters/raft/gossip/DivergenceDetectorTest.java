package io.raftkv.adapters.raft.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.adapters.raft.gossip.DivergenceDetector.Verdict;
import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.Release;
import io.raftkv.adapters.raft.message.AdvertisedAddresses;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.options.VoterList;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A node decides by majority whose state is wrong. Only members count. */
final class DivergenceDetectorTest {
  private static final int VOTERS = 3;

  private final DivergenceDetector divergence = new DivergenceDetector();

  DivergenceDetectorTest() {
    divergence.applied(
        new StateMachine(new Retention(1, 1), ChangeListener.NONE)
            .view()); // an empty state at entry 0
  }

  private Verdict reported(String nodeId, boolean same) {
    PeerStatus.Sample mine = divergence.samples().getLast();
    PeerStatus.Sample theirs =
        same ? mine : new PeerStatus.Sample(mine.index(), mine.high() + 1, mine.low());
    return divergence.compare(report(nodeId, theirs), VOTERS, false);
  }

  private static PeerStatus report(String nodeId, PeerStatus.Sample sample) {
    return new PeerStatus(
        nodeId,
        new Release("1.0.0", 1),
        new UUID(1, 2),
        Incarnation.initial(new UUID(3, 4)),
        true,
        "h:1",
        AdvertisedAddresses.NONE,
        "follower",
        1,
        0,
        0,
        0,
        0,
        List.of(),
        "",
        List.of(sample),
        0,
        1,
        null,
        List.of(),
        StoreClock.Report.NONE,
        VoterList.NONE);
  }

  @Test
  void nodeContradictedByAMajorityIsWrong() {
    assertEquals(Verdict.FINE, reported("n2", false));
    assertEquals(1, divergence.mismatches());
    assertEquals(Verdict.WRONG, reported("n3", false));
  }

  /** Otherwise two replaced nodes with wrong states could outvote the nodes with the right one. */
  @Test
  void formerMemberHasNoVote() {
    assertEquals(Verdict.FINE, reported("n2", true));
    assertEquals(Verdict.FINE, reported("n3", false));
    divergence.forget("n3");
    assertEquals(0, divergence.mismatches());
    assertEquals(Verdict.FINE, reported("n4", false));
    assertEquals(1, divergence.mismatches());
  }

  @Test
  void aRepairedStateEndsTheMismatchWithoutAFurtherEntry() {
    assertEquals(Verdict.FINE, reported("n2", false));
    assertEquals(Verdict.FINE, reported("n2", true));
    assertEquals(0, divergence.mismatches());
  }
}
