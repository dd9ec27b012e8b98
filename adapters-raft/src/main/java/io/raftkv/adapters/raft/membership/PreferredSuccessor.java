package io.raftkv.adapters.raft.membership;

import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.admin.NodeCondition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a leader hands over to a voter with a higher {@link TransferTarget#rank}. That voter
 * must have served and kept up for a while. Followers count that time too, so that the winner of an
 * election can hand over at once. It only computes. Thread-safe.
 */
final class PreferredSuccessor {
  /** The checks in a row that a voter must pass. Each attempt to hand over to it doubles them. */
  static final int CHECKS = 10;

  /** The checks for which a voter must lead until the earlier attempts are forgotten. */
  static final int CHECKS_AS_LEADER = 60;

  /** The factor by which a slow leader needs fewer checks, since all writes wait for it. */
  private static final int HURRY = 5;

  private static final int CHECKS_MAX = 32 * CHECKS;

  /** The entries that a voter may lack, beyond those that are newer than its report may be. */
  private static final long BEHIND_MAX = 100;

  private final Map<String, Voter> voters = new HashMap<>();
  private long commitOneCheckAgo;
  private long commitTwoChecksAgo;

  private static final class Voter {
    int needed = CHECKS;
    long passed;
    long led;
  }

  /**
   * Checks the voters, once a second. Returns the voter that should lead instead of this node, or
   * null.
   *
   * @param reports returns the recent report of another node, or null
   */
  synchronized @Nullable String check(
      ReplicaInfo info,
      @Nullable NodeCondition own,
      Function<String, @Nullable PeerStatus> reports) {
    Set<String> names = info.members().addresses().keySet();
    voters.keySet().retainAll(names);
    List<PeerStatus> better = new ArrayList<>();
    for (String name : names) {
      Voter voter = voters.computeIfAbsent(name, _ -> new Voter());
      PeerStatus report = reports.apply(name);
      boolean leads = name.equals(info.leaderId());
      voter.led = leads ? voter.led + 1 : 0;
      if (voter.led >= CHECKS_AS_LEADER) {
        voter.needed = CHECKS;
      }
      if (leads || report == null || !keepsUp(report)) {
        voter.passed = 0;
      } else if (++voter.passed >= (PeerStatus.isSlow(own) ? voter.needed / HURRY : voter.needed)
          && report.term() == info.term() // else it may be lost together with the former leader
          && TransferTarget.rank(report.condition()) > TransferTarget.rank(own)) {
        better.add(report);
      }
    }
    commitTwoChecksAgo = commitOneCheckAgo;
    commitOneCheckAgo = info.commitIndex();
    return info.leaderReady() ? TransferTarget.among(better) : null;
  }

  private boolean keepsUp(PeerStatus report) {
    return report.unavailableReason().isEmpty()
        && report.appliedIndex() >= commitTwoChecksAgo - BEHIND_MAX;
  }

  /** Notes an attempt to hand over to the voter. */
  synchronized void attempted(String name) {
    Voter voter = voters.computeIfAbsent(name, _ -> new Voter());
    voter.passed = 0;
    voter.needed = Math.min(2 * voter.needed, CHECKS_MAX);
  }
}
