package io.raftkv.application.standby;

import io.raftkv.application.api.admin.SiteReport;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.application.cluster.ClusterGroups;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A primary's view of its standby. The leader asks the other site every few seconds, so that both
 * sites know when they drift apart. One thread calls {@link #check}.
 */
final class StandbyProgress {
  private static final Duration PERIOD = Duration.ofSeconds(3);

  private final ClusterGroups groups;
  private final @Nullable ChangeSource cluster;
  private volatile @Nullable String problem;
  private long dueNanos;

  /** Creates the view. A site that is known only by its backups cannot be asked. */
  StandbyProgress(ClusterGroups groups, @Nullable ChangeSource source) {
    this.groups = groups;
    this.cluster = source != null && source.isArchive() ? source.cluster() : source;
    this.dueNanos = groups.nanoTime();
  }

  /** Returns what is wrong with the standby; null if nothing is known to be. Thread-safe. */
  @Nullable String problem() {
    return problem;
  }

  /** Asks the other site if that is due. Blocks. */
  void check(boolean leadsPrimary) {
    if (cluster == null || !leadsPrimary) {
      problem = null;
    } else if (groups.nanoTime() - dueNanos >= 0) {
      long own = groups.cluster().view().storeId();
      try {
        problem = judge(own, cluster.report(own));
      } catch (IOException e) {
        problem = "the other site cannot be asked: " + e.getMessage();
      }
      dueNanos = groups.nanoTime() + PERIOD.toNanos();
    }
  }

  /**
   * Returns the problem that a report shows, or null.
   *
   * @param other null if nothing runs at the other site
   */
  static @Nullable String judge(long ownId, @Nullable SiteReport other) {
    if (other == null) {
      return "no node of standby.peer runs; start them, or remove that setting if the site is given up";
    }
    if (other.writes() == SiteReport.Writes.TAKEN && !other.isEmpty()) {
      return "the other site takes writes, too; see kvcli standby status at both sites";
    }
    if (other.peer() != ownId || other.lagMillis() == SiteReport.NO_LAG) {
      return "the other site has no current copy; see kvcli standby status there";
    }
    return other.lagMillis() < Standby.LAG_MAX.toMillis()
        ? null
        : "the other site is %s s behind; see kvcli standby status there"
            .formatted(other.lagMillis() / 1_000);
  }
}
