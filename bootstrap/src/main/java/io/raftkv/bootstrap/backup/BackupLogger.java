package io.raftkv.bootstrap.backup;

import io.raftkv.application.backup.BackupName;
import io.raftkv.application.backup.port.BackupObserver;
import io.raftkv.bootstrap.metrics.BackupMeters;
import io.raftkv.bootstrap.problem.IoReason;
import io.raftkv.time.GoDuration;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** An observer that logs the results of backups, and counts them in the metrics. */
public record BackupLogger(String location, BackupMeters meters) implements BackupObserver {
  private static final Logger LOG = LogManager.getLogger(BackupLogger.class);

  @Override
  public void found(Optional<Instant> newest, int count) {
    meters.found(newest, count);
  }

  @Override
  public void advanced(long bytes) {
    meters.advanced(bytes);
  }

  @Override
  public void kept(String name, long bytes, Duration took) {
    LOG.info(
        "backup {} of {} bytes was stored in {} and read back, within {}",
        name,
        bytes,
        location,
        GoDuration.format(took.truncatedTo(ChronoUnit.MILLIS)));
    if (!BackupName.parse(name).map(BackupName::hasQuorum).orElse(true)) {
      LOG.warn("this node has no quorum, so {} may lack the newest writes", name);
    }
    meters.kept(bytes, took);
  }

  @Override
  public void removed(int count) {
    if (count > 0) {
      LOG.info(
          "backups removed from {}, by the rule of backup.keep and backup.keep_days: {}",
          location,
          count);
    }
  }

  @Override
  public void spared(int count) {
    LOG.warn(
        "older backups in {} with a higher revision than the newest: {}; either this store's disks"
            + " went back to an earlier state, or another server runs on a copy of them. These"
            + " backups are never removed: move them away",
        location,
        count);
  }

  @Override
  public void refused(String why) {
    LOG.warn("no backup was taken: {}; the server tries again", why);
    meters.failed();
  }

  @Override
  public void failed(IOException error) {
    LOG.error(
        "taking or removing backups in {} failed: {}; the server tries again, and no backup is"
            + " lost",
        location,
        IoReason.of(error));
    meters.failed();
  }

  @Override
  public void forked(String message) {
    LOG.error("{}; backups go on, but the older ones are no longer removed", message);
    meters.failed();
  }
}
