package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.api.admin.HistoryReach;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.ShardedStatistics;
import io.raftkv.application.store.HistoryCompactor;
import java.time.Duration;

/** The metrics of the history's reach, and of revisions that are dropped because it is full. */
public final class HistoryMeters {
  private final Counter evicted;
  private volatile Duration age = Duration.ZERO;

  public HistoryMeters(MeterRegistry registry, LocalReplicas groups) {
    Series series = new Series(registry);
    evicted =
        series.counter(
            "raftkv_history_evicted_revisions",
            "revisions that were dropped because the history was full");
    series.gauge(
        "raftkv_history_evicted_age_seconds",
        "age of the last of these revisions when it was dropped",
        () -> age.toMillis() / 1e3);
    series.gauge(
        "raftkv_history_reach_seconds",
        "age of the oldest state that an admin can read",
        () -> {
          HistoryReach reach = ShardedStatistics.historyReach(groups);
          return reach.isKnown()
              ? Math.max(0, groups.cluster().reachedMillis() - reach.millis()) / 1e3
              : 0;
        });
  }

  public void record(HistoryCompactor.Eviction eviction) {
    evicted.increment((double) eviction.revisions());
    age = eviction.age();
  }
}
