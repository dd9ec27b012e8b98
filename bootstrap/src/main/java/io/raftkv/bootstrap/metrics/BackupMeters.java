package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.raftkv.application.api.admin.Backups;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The metrics of backups: the age of the newest one, and the results of this node's. */
public final class BackupMeters {
  private static final Duration[] DURATIONS = {
    Duration.ofMillis(100),
    Duration.ofSeconds(1),
    Duration.ofSeconds(10),
    Duration.ofMinutes(1),
    Duration.ofMinutes(10),
    Duration.ofHours(1)
  };

  private final Counter kept;
  private final Counter failed;
  private final Counter written;
  private final Timer duration;
  private final InstantSource clock;
  private final Instant started;
  private @Nullable Instant newest; // guarded by this; null until the backup store was first read
  private volatile long newestMillis;
  private volatile int count;
  private volatile long size;

  /**
   * Registers the metrics.
   *
   * @param every how old the newest backup may become
   */
  public BackupMeters(MeterRegistry registry, Duration every, InstantSource clock) {
    Series series = new Series(registry);
    this.clock = clock;
    started = clock.instant();
    series.gauge(
        "raftkv_backup_age_seconds",
        "the age of the newest backup; while there is none, how long the server runs; NaN until"
            + " it has reached their place",
        this::ageSeconds);
    series.gauge(
        "raftkv_backup_interval_seconds",
        "how old the newest backup may get before another one is taken",
        () -> every.toMillis() / 1e3);
    series.gauge("raftkv_backup_archives", "backups of this store in their place", () -> count);
    series.gauge(
        "raftkv_backup_size_bytes", "the size of the last backup that this node took", () -> size);
    String help = "backups that this node took, or failed to take";
    kept = series.counter("raftkv_backups", help, "result", "success");
    failed = series.counter("raftkv_backups", help, "result", "failure");
    written =
        series.counter(
            "raftkv_backup_written_bytes",
            "what this node has written for backups, also for one under way");
    duration =
        Timer.builder("raftkv_backup_duration")
            .description("how long backups took, with their verification behind the write")
            .serviceLevelObjectives(DURATIONS)
            .register(registry);
  }

  /**
   * Registers the metric of the continuous backup.
   *
   * @param unattendedMillis returns for how long no leader has been writing it
   */
  public static void bindContinuous(
      MeterRegistry registry, Backups backups, LongSupplier unattendedMillis) {
    Series series = new Series(registry);
    series.gauge(
        "raftkv_backup_lag_seconds",
        "how far the continuous backup is behind; 0 at a follower whose leader writes it",
        () -> {
          Backups.Continuous own = backups.state().continuous();
          return Math.max(own == null ? 0 : own.lagMillis(), unattendedMillis.getAsLong()) / 1e3;
        });
  }

  private synchronized double ageSeconds() {
    if (newest == null) {
      return Double.NaN;
    }
    Instant now = clock.instant();
    if (newest.isAfter(now)) {
      newest = now; // else, after the clock is set back, it would stay young too long
    }
    return Duration.between(newest, now).toMillis() / 1e3;
  }

  /**
   * Returns when the store's newest backup was taken, in milliseconds since the epoch; 0 if there
   * is none, or if the backup store was not read yet.
   */
  public long newestMillis() {
    return newestMillis;
  }

  public synchronized void found(Optional<Instant> takenAt, int backupCount) {
    newest = takenAt.orElse(started);
    newestMillis = takenAt.map(Instant::toEpochMilli).orElse(0L);
    count = backupCount;
  }

  public void advanced(long bytes) {
    written.increment((double) bytes);
  }

  public void kept(long bytes, Duration took) {
    kept.increment();
    duration.record(took);
    size = bytes;
  }

  /** Counts a backup that was refused or has failed, or a fork. */
  public void failed() {
    failed.increment();
  }
}
