package io.raftkv.bootstrap.node;

import io.raftkv.application.store.HistoryCompactor;
import io.raftkv.bootstrap.metrics.HistoryMeters;
import java.time.Duration;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** Compacts the old history of a node's groups, and reports history that ends early. One thread. */
final class HistoryMaintenance {
  private static final Logger LOG = LogManager.getLogger(HistoryMaintenance.class);
  private static final Duration BETWEEN_WARNINGS = Duration.ofHours(1);

  private final Duration retention;
  private final HistoryMeters meters;
  private long warnedNanos = System.nanoTime() - BETWEEN_WARNINGS.toNanos();

  /** Creates the task for a retention, which is zero if history has none. */
  HistoryMaintenance(Duration retention, HistoryMeters meters) {
    this.retention = retention;
    this.meters = meters;
  }

  /** Looks after one group. Does not block. */
  void tick(HistoryCompactor compactor) {
    HistoryCompactor.Eviction eviction = compactor.pollEviction();
    if (eviction != null) {
      meters.record(eviction);
      warnIfEarly(eviction.age());
    }
    if (retention.isPositive()) {
      var _ =
          compactor
              .compact(retention)
              .whenComplete(
                  (_, error) -> {
                    if (error != null) {
                      LOG.error("old history could not be compacted; retrying", error);
                    }
                  });
    }
  }

  private void warnIfEarly(Duration age) {
    long now = System.nanoTime();
    if (age.compareTo(retention) < 0 && now - warnedNanos >= BETWEEN_WARNINGS.toNanos()) {
      warnedNanos = now;
      LOG.warn(
          "the history is full, so it lasts {} s instead of the {} s of storage.history_retention;"
              + " see storage.history_bytes, storage.history_revisions and storage.disk_quota_bytes",
          age.toSeconds(),
          retention.toSeconds());
    }
  }
}
