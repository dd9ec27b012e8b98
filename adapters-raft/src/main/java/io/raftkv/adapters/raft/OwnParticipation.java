package io.raftkv.adapters.raft;

import io.raftkv.adapters.raft.member.Identity;
import io.raftkv.adapters.raft.peer.NodeReport;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.Replication.Participation;

/** Tells how this node takes part in a group, for its health. Safe for any thread. */
final class OwnParticipation {
  private final Identity identity;
  private final Joining joining;
  private final Serving serving;
  private final CurrentReplica current;
  private final Reports reports;
  private final StateComparison comparison;
  private final ClockComparison clocks;

  OwnParticipation(
      Identity identity,
      Joining joining,
      Serving serving,
      CurrentReplica current,
      Reports reports,
      StateComparison comparison,
      ClockComparison clocks) {
    this.identity = identity;
    this.joining = joining;
    this.serving = serving;
    this.current = current;
    this.reports = reports;
    this.comparison = comparison;
    this.clocks = clocks;
  }

  Participation now() {
    Refusal refusal = serving.refusal();
    Serving.Obstacle obstacle = serving.obstacle();
    Replica replica = current.get();
    return new Participation(
        refusal == null && joining.mode() instanceof StartMode.Join && !identity.hasJoined(),
        obstacle == null ? null : obstacle.reason(),
        obstacle != null && obstacle.restart(),
        refusal == null && identity.hasJoined() && (replica == null || !replica.isOpen()),
        leaderCommitIndex(),
        comparison.mismatches(),
        clocks.aheadMillis(),
        reports.directions().cannotCallLeader());
  }

  private long leaderCommitIndex() {
    ReplicaInfo info = current.info();
    String leader = info == null ? null : info.leaderId();
    NodeReport report = leader == null ? null : reports.recent(leader, PeerExchange.RECENT);
    return report == null ? 0 : Math.max(0, report.commitIndex());
  }
}
