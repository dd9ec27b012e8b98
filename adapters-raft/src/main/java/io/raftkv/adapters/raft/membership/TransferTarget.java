package io.raftkv.adapters.raft.membership;

import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.NodeCondition;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the member to which a leader transfers its leadership. The members' {@link
 * LeaderPreference} counts first. A process that has just started executes its code slowly, because
 * the JVM has not compiled it yet. So among equals the node that has run for longest is preferred,
 * as long as it has applied nearly all entries. A leader serves only after that.
 */
final class TransferTarget {
  /** The time after which the JVM has compiled what a leader needs most. */
  private static final Duration WARM = Duration.ofMinutes(1);

  /** The number of entries that a member may have applied less than the one that is furthest. */
  private static final long BEHIND_MAX = 1_000;

  private TransferTarget() {}

  /** Returns the name of the best node; null if none of them can lead. */
  static @Nullable String among(List<PeerStatus> reports) {
    List<PeerStatus> able =
        reports.stream().filter(report -> report.unavailableReason().isEmpty()).toList();
    long furthest = able.stream().mapToLong(PeerStatus::appliedIndex).max().orElse(0);
    return able.stream()
        .filter(report -> report.appliedIndex() >= furthest - BEHIND_MAX)
        .max(
            Comparator.comparingInt((PeerStatus report) -> rank(report.condition()))
                .thenComparingLong(TransferTarget::warmMillis)
                .thenComparingLong(PeerStatus::lastLogIndex))
        .map(PeerStatus::nodeId)
        .orElse(null);
  }

  /** Returns how much a node should lead. A slow node comes after one that only avoids leading. */
  static int rank(@Nullable NodeCondition condition) {
    if (PeerStatus.isSlow(condition)) {
      return 0;
    }
    return switch (LeaderPreference.of(condition)) {
      case AVOID -> 1;
      case NEUTRAL -> 2;
      case PREFER -> 3;
    };
  }

  private static long warmMillis(PeerStatus report) {
    NodeCondition condition = report.condition();
    return condition == null ? 0 : Math.min(condition.uptimeMillis(), WARM.toMillis());
  }
}
