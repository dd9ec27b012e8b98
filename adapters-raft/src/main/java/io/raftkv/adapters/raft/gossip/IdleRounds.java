package io.raftkv.adapters.raft.gossip;

import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.batching.Adaptation;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets a shard exchange reports only every fourth second while nothing changes and all members
 * agree. For one thread.
 */
final class IdleRounds {
  /**
   * Leaders of all releases hand over after {@link InboundReachability#CHECKS} s without a call.
   */
  private static final Duration PAUSE_MAX = Duration.ofMillis(3_500);

  private final PeerStatusTable reports;
  private @Nullable ReplicaInfo polled; // the replica's state at the last exchange
  private long polledNanos;

  IdleRounds(PeerStatusTable reports) {
    this.reports = reports;
  }

  /** Returns whether this second's exchange is left out. Call this after the reachability check. */
  boolean skips(String self, ReplicaInfo info, long nowNanos) {
    if (nowNanos - polledNanos < PAUSE_MAX.toNanos()
        && info.equals(polled)
        && allAgree(self, info)) {
      reports.skipRound();
      Adaptation.IDLE_ROUND.note();
      return true;
    }
    polled = info;
    polledNanos = nowNanos;
    return false;
  }

  private boolean allAgree(String self, ReplicaInfo info) {
    for (Map.Entry<String, String> member : info.members().all().entrySet()) {
      String name = member.getKey();
      PeerStatus report = reports.last(name);
      boolean agrees =
          report != null
              && reports.reachability().isMutual(name)
              && report.address().equals(member.getValue())
              && report.unavailableReason().isEmpty()
              && report.term() == info.term()
              && report.configurationIndex() == info.members().index()
              && report.lastLogIndex() == info.lastIndex()
              && report.appliedIndex() == info.lastIndex();
      if (!agrees && !name.equals(self)) {
        return false;
      }
    }
    return info.leaderId() != null;
  }
}
