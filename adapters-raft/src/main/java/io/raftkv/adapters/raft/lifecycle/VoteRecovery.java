package io.raftkv.adapters.raft.lifecycle;

import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.VoteLimit;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.admin.Leadership;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node whose log has lost its end may vote and lead again. That is the case when its
 * log reaches the last entry that it had acknowledged, or when all members answer and none has
 * more. In the second case the missing entries were never committed, or no member has them any
 * more. A node that has dropped its log knows only the first case, since it may not know the
 * present members. For one thread.
 *
 * <p>Source: R. Alagappan and others, "Protocol-Aware Recovery for Consensus-Based Storage" (2018).
 */
public final class VoteRecovery {
  private static final Logger LOG = LogManager.getLogger(VoteRecovery.class);

  /** The checks in which a copy of a lone member waits for calls of members that joined later. */
  private static final int CHECKS_ALONE = 2;

  private final LocalIdentity identity;
  private final ServingState serving;
  private final CurrentReplica current;
  private final PeerStatusTable reports;
  private final VoteLimit limit;
  private final ReplicaSupervisor supervisor;
  private List<String> lastSilent = List.of();
  private boolean logged;
  private int checksAlone;

  public VoteRecovery(
      GroupContext context,
      PeerStatusTable reports,
      VoteLimit limit,
      ReplicaSupervisor supervisor) {
    this.identity = context.identity();
    this.serving = context.serving();
    this.current = context.current();
    this.reports = reports;
    this.limit = limit;
    this.supervisor = supervisor;
  }

  /** Checks the limit, and takes the node out of service if its disk fails. Called every second. */
  public void tick() {
    try {
      check();
    } catch (IOException e) {
      serving.logFailed("its folders cannot be used: " + e.getMessage() + "; repair that");
    }
  }

  /** Checks the limit once, and lifts it if that is right. Blocks while the replica restarts. */
  void check() throws IOException {
    if (!limit.isSet()) {
      serving.withholdsVote(null);
    }
    Replica replica = current.get();
    // A busy log reports an earlier end.
    ReplicaInfo info =
        !limit.isSet() || replica == null || current.isLogBusy() ? null : replica.info(false);
    if (replica == null || info == null) {
      return;
    }
    replica.pauseElections();
    LogPosition end = new LogPosition(info.lastTerm(), info.lastIndex());
    Set<String> others = info.members().voters();
    for (PeerStatus report : reports.all()) { // the lost entries may have added members
      if (report.configurationIndex() > info.members().index()) {
        others.addAll(report.members());
      }
    }
    others.remove(identity.nodeId());
    if (others.isEmpty() && limit.isUnknown() && ++checksAlone <= CHECKS_ALONE) {
      return;
    }
    LogPosition leaderLogEnd = limit.isUnknown() ? findLeaderLogEnd(info, others) : null;
    if (leaderLogEnd != null) {
      serving.withholdsVote(null);
      supervisor.setVoteLimit(leaderLogEnd);
    } else if (!end.isBefore(limit.required())) {
      serving.withholdsVote(null);
      supervisor.setVoteLimit(limit.required()); // entries not on disk yet are sent again
    } else {
      lowerLimitIfPossible(others, end);
    }
  }

  /**
   * Returns the end of the leader's log if a quorum without this node follows that leader; else
   * null. Such a leader has all committed entries, and has them from other nodes.
   */
  private @Nullable LogPosition findLeaderLogEnd(ReplicaInfo info, Set<String> others) {
    for (String name : others) {
      PeerStatus leader = reports.recent(name);
      if (leader != null
          && leader.role().equals(Leadership.LEADER)
          && leader.lastLogTerm() >= 0 // else its log may be longer than it reports
          && info.members().isQuorum(member -> isInTerm(member, leader.term()))) {
        return new LogPosition(leader.term(), leader.lastLogIndex());
      }
    }
    return null;
  }

  private boolean isInTerm(String member, long term) {
    PeerStatus report = member.equals(identity.nodeId()) ? null : reports.recent(member);
    return report != null && report.term() == term;
  }

  /** Lowers the limit to the longest log if all members answer and none of them reaches it. */
  private void lowerLimitIfPossible(Set<String> others, LogPosition end) throws IOException {
    LogPosition longest = end;
    List<String> silent = new ArrayList<>();
    for (String name : others) {
      PeerStatus report = reports.recent(name);
      if (report == null || report.lastLogTerm() < 0) {
        silent.add(name);
      } else {
        longest = longest.orLater(new LogPosition(report.lastLogTerm(), report.lastLogIndex()));
      }
    }
    if (!silent.isEmpty()) {
      reportWaiting(silent);
      return;
    }
    serving.withholdsVote(null);
    if (longest.isBefore(limit.required()) && !supervisor.hasDroppedLog()) {
      LOG.warn("no member has more than {}; the cluster continues from there", longest);
      supervisor.setVoteLimit(longest);
    }
  }

  private String reason(List<String> silent) {
    String waits =
        "; it does not vote until " + String.join(", ", silent) + " can tell what it lacks";
    return limit.isUnknown() && !supervisor.hasDroppedLog()
        ? "this node's directory is a copy, or its flush mark was damaged, so it may lack"
            + " acknowledged writes"
            + waits
            + ". If the directory was only moved, after the node had stopped, stop the node, run"
            + " raftkv recover --confirm-move DATA_DIR, and start it again"
        : "this node's log has lost acknowledged writes"
            + waits
            + ". If they are lost for good, see raftkv recover";
  }

  /** Reports which members this node waits for, after they have been silent for a second. */
  private void reportWaiting(List<String> silent) {
    if (!silent.equals(lastSilent)) {
      lastSilent = silent;
      logged = false;
      return;
    }
    serving.withholdsVote(reason(silent));
    if (!logged) {
      logged = true;
      LOG.warn("{}", reason(silent));
    }
  }
}
