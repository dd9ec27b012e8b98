package io.raftkv.adapters.raft;

import io.raftkv.adapters.raft.gossip.DivergenceDetector;
import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.JoinState;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.port.log.Replication.Participation;
import org.jspecify.annotations.Nullable;

/** Reports how this node takes part in a Raft group, for health checks. Thread-safe. */
final class ParticipationView {
  private final LocalIdentity identity;
  private final JoinState joinState;
  private final ServingState serving;
  private final CurrentReplica current;
  private final PeerStatusTable reports;
  private final DivergenceDetector divergence;
  private final StoreClock clock;

  ParticipationView(
      GroupContext context,
      PeerStatusTable reports,
      DivergenceDetector divergence,
      StoreClock clock) {
    this.identity = context.identity();
    this.joinState = context.joinState();
    this.serving = context.serving();
    this.current = context.current();
    this.reports = reports;
    this.divergence = divergence;
    this.clock = clock;
  }

  Participation now() {
    Refusal refusal = serving.refusal();
    ServingState.UnavailableReason unavailableReason = serving.unavailableReason();
    Replica replica = current.get();
    boolean isJoining =
        refusal == null && joinState.mode() instanceof StartMode.Join && !identity.hasJoined();
    String awaited =
        isJoining && identity.member() == null ? joinState.obstacle() : serving.awaited();
    return new Participation(
        isJoining,
        unavailableReason == null ? awaited : unavailableReason.reason(),
        needsRestart(unavailableReason),
        refusal == null && identity.hasJoined() && (replica == null || !replica.isOpen()),
        leaderCommitIndex(),
        divergence.mismatches(),
        clock.settledAheadMillis(),
        reports.reachability().cannotCallLeader());
  }

  static boolean needsRestart(ServingState.@Nullable UnavailableReason reason) {
    return reason != null && reason.restart();
  }

  private long leaderCommitIndex() {
    ReplicaInfo info = current.info();
    String leader = info == null ? null : info.leaderId();
    PeerStatus report = leader == null ? null : reports.recent(leader);
    return report == null ? 0 : Math.max(0, report.commitIndex());
  }
}
