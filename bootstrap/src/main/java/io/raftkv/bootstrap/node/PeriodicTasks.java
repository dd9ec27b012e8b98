package io.raftkv.bootstrap.node;

import dagger.Lazy;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.adapters.storage.value.ValueScrubber;
import io.raftkv.application.archive.ArchiveCleaner;
import io.raftkv.application.archive.Archiver;
import io.raftkv.application.backup.BackupSchedule;
import io.raftkv.application.group.Group;
import io.raftkv.application.health.HealthEvaluator;
import io.raftkv.application.health.HealthMonitor;
import io.raftkv.application.health.ReadWarmup;
import io.raftkv.application.lease.LeaseExpirer;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.routing.AuthStatePropagator;
import io.raftkv.application.shard.routing.LeaseCopies;
import io.raftkv.application.shard.transfer.RangeTransferWorker;
import io.raftkv.application.shard.txn.IntentResolver;
import io.raftkv.application.standby.SiteCheck;
import io.raftkv.application.standby.StandbyAuth;
import io.raftkv.application.standby.StandbyFollower;
import io.raftkv.application.store.HistoryCompactor;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.health.DiskMonitor;
import io.raftkv.bootstrap.health.HeapTrimmer;
import io.raftkv.bootstrap.join.JoinClient;
import io.raftkv.bootstrap.metrics.DiskMeters;
import io.raftkv.bootstrap.metrics.HistoryMeters;
import io.raftkv.bootstrap.metrics.ValueMeters;
import io.raftkv.bootstrap.startup.HeapGuard;
import io.raftkv.bootstrap.tls.NodeCertificates;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The periodic tasks of a node. Tasks that do not block share one thread. Tasks that read files or
 * use the data's disk have other threads, so that certificates are renewed even while that disk
 * hangs.
 */
@Singleton
final class PeriodicTasks {
  private static final Logger LOG = LogManager.getLogger(PeriodicTasks.class);

  /** Tasks run at common moments, because waking a thread costs more than most of them do. */
  private static final Duration STEP = Duration.ofMillis(100);

  private static final Duration EXPIRY = Duration.ofMillis(100);
  private static final Duration CATCH_UP = Duration.ofMillis(100);
  private static final Duration JOIN = Duration.ofMillis(500);
  private static final Duration KEY_USE = Duration.ofMinutes(1);
  private static final Duration MAINTENANCE = Duration.ofMillis(200);
  private static final Duration OVERDUE = Duration.ofMillis(200);
  private static final Duration FILES = Duration.ofSeconds(2);
  private static final Duration BACKUPS = Duration.ofMillis(500);
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration SHARDS = Duration.ofMillis(200);
  private static final Duration MEMBERS = Duration.ofSeconds(1);
  private static final Duration ERASURE_REQUESTS = Duration.ofMillis(100);
  private static final Duration SCRUB = Duration.ofSeconds(1);

  private final Configuration configuration;
  private final MeterRegistry registry;
  private final Group group;
  private final ReplicaHost shards;
  private final RangeTransferWorker transferWorker;
  private final Lazy<ShardMaintenance> shardMaintenance;
  private final NodeState status;
  private final AuthMaintenance authMaintenance;
  private final SecurityGuard security;
  private final StandbyFollower follower;
  private final StandbyAuth standbyAuth;
  private final Optional<SiteCheck> siteCheck;
  private final HealthMonitor health;
  private final AlarmMonitor alarms;
  private final ReadWarmup reads;
  private final DiskMonitor disk;
  private final Endpoints endpoints;
  private final NodeCertificates tls;
  private final NodeEncryption encryption;
  private final Optional<BackupSchedule> schedule;
  private final Optional<Archiver> archiver;
  private final NodeValues values;
  private final HistoryMaintenance history;
  private final DiskReserve reserve;
  private volatile @Nullable ErasureFile erasureFile; // once a node with values on disk serves
  private final ScheduledExecutorService executor = thread("raftkv-ticks");
  private final ScheduledExecutorService files = thread("raftkv-files");
  private final ScheduledExecutorService dataDisk = thread("raftkv-data-disk");
  private final ScheduledExecutorService backups = thread("raftkv-backups");
  private final ScheduledExecutorService archiving = thread("raftkv-archive");
  private final ScheduledExecutorService keys = thread("raftkv-keys");
  private final ScheduledExecutorService scrubbing = thread("raftkv-scrub");
  private final ScheduledExecutorService erasing = thread("raftkv-erasure");
  private final ScheduledExecutorService opening = thread("raftkv-shards");
  private final ScheduledExecutorService moving = thread("raftkv-moves");
  private final ExecutorService transfers =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("raftkv-move").daemon().factory());
  private final ScheduledExecutorService planning = thread("raftkv-planning");
  private final ScheduledExecutorService halving = thread("raftkv-halving");
  private final ScheduledExecutorService following = thread("raftkv-standby");
  private final ScheduledExecutorService askingPrimary = thread("raftkv-standby-auth");
  private boolean hasFollower; // only for the thread of the ticks

  @Inject
  PeriodicTasks(
      Configuration configuration,
      MeterRegistry registry,
      Group group,
      ReplicaHost shards,
      RangeTransferWorker transferWorker,
      Lazy<ShardMaintenance> shardMaintenance,
      NodeState status,
      AuthMaintenance authMaintenance,
      SecurityGuard security,
      StandbyFollower follower,
      StandbyAuth standbyAuth,
      Optional<SiteCheck> siteCheck,
      HealthMonitor health,
      AlarmMonitor alarms,
      ReadWarmup reads,
      DiskMonitor disk,
      Endpoints endpoints,
      NodeCertificates tls,
      NodeEncryption encryption,
      Optional<BackupSchedule> schedule,
      Optional<Archiver> archiver,
      NodeValues values) {
    this.configuration = configuration;
    this.registry = registry;
    this.group = group;
    this.shards = shards;
    this.transferWorker = transferWorker;
    this.shardMaintenance = shardMaintenance;
    this.status = status;
    this.authMaintenance = authMaintenance;
    this.security = security;
    this.follower = follower;
    this.standbyAuth = standbyAuth;
    this.siteCheck = siteCheck;
    this.health = health;
    this.alarms = alarms;
    this.reads = reads;
    this.disk = disk;
    this.endpoints = endpoints;
    this.tls = tls;
    this.encryption = encryption;
    this.schedule = schedule;
    this.archiver = archiver;
    this.values = values;
    this.history =
        new HistoryMaintenance(
            configuration.historyRetention(values.hasFiles()), new HistoryMeters(registry));
    this.reserve =
        new DiskReserve(
            List.of(
                configuration.value(Settings.DATA_DIR).toFile(),
                configuration.logFolder().toFile()),
            this::snapshotBytes,
            values.environment());
  }

  private static ScheduledExecutorService thread(String name) {
    var thread =
        new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().name(name).daemon().factory());
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    return thread;
  }

  /** Starts the tasks of a node that listens, even before it serves. */
  void startMonitors(boolean ownsJvm, HeapGuard guard) {
    tls.all().forEach(own -> every(FILES, files, own::reload));
    every(HealthEvaluator.PERIOD, this::checkHealth);
    every(HealthEvaluator.PERIOD, endpoints::tick);
    if (ownsJvm) {
      every(MAINTENANCE, () -> guard.tick(() -> status.status().notReady() == null));
      every(HeapTrimmer.PERIOD, HeapTrimmer.ofThisProcess()::tick);
    }
    every(DiskMonitor.PERIOD, dataDisk, disk::tick);
    Set<Path> folders =
        new LinkedHashSet<>(
            List.of(configuration.value(Settings.DATA_DIR), configuration.logFolder()));
    DiskMeters room = new DiskMeters(registry, List.copyOf(folders));
    alarms.setDiskMeters(room);
    every(FILES, dataDisk, room::tick);
    ValueMeters.bindMaintenance(registry, reserve::isLow, this::lastErasure);
  }

  /** Asks the other site, if there is one, before a node without peers serves. Blocks. */
  void checkSite() {
    siteCheck.ifPresent(SiteCheck::run);
  }

  /** Starts the tasks of a node that serves. */
  void serve() {
    reads.tick(); // completes at once if there are no peers
    every(CATCH_UP, reads::tick); // even if no client reads
    every(EXPIRY, this::sweepAll);
    every(HistoryCompactor.PERIOD, this::maintainHistory);
    every(LeaseExpirer.PERIOD, group.leaseExpirer()::tick);
    every(OVERDUE, this::abandonOverdue);
    every(MAINTENANCE, this::startFollower);
    siteCheck.ifPresent(check -> every(StandbyFollower.PERIOD, following, check::run));
    if (configuration.value(Settings.RAFT_ENABLED)) {
      startShardTasks();
    }
    every(MAINTENANCE, authMaintenance::tick);
    every(MAINTENANCE, this::checkSecurity);
    every(KEY_USE, authMaintenance::noteUse);
    if (encryption.isRewritten()) {
      every(CATCH_UP, keys, this::finishRewrite);
    }
    encryption.period().ifPresent(period -> every(period, keys, encryption::tick));
    schedule.ifPresent(due -> every(BACKUPS, backups, () -> due.tick(status.replicaNotReady())));
    archiver.ifPresent(own -> every(Archiver.PERIOD, archiving, own::run));
    archiver.ifPresent(own -> every(ArchiveCleaner.PERIOD, backups, own.newCleaner()::run));
    if (values.hasFiles()) {
      startValueTasks();
    }
    if (!configuration.value(Settings.JOIN_ADDR).isEmpty()) {
      JoinClient request = JoinClient.of(group.replication(), configuration, tls.clients());
      every(
          JOIN,
          () -> {
            var _ = request.send();
          });
    }
  }

  /** Lets the keyring forget its former keys, if no shard can need them any more. Blocks. */
  void finishRewrite() {
    if (encryption.isRewritten() && configuration.value(Settings.RAFT_ENABLED)) {
      encryption.started(shards.hasAllReplicas());
    }
  }

  /**
   * Starts the thread for the other site once the cluster has a role. A plain primary needs none.
   */
  private void startFollower() {
    if (!hasFollower && group.stateMachine().role().state() != null) {
      hasFollower = true;
      every(StandbyFollower.PERIOD, following, follower::run);
      every(StandbyFollower.PERIOD, askingPrimary, standbyAuth::run);
    }
  }

  private void startValueTasks() {
    every(SCRUB, scrubbing, () -> values.environment().repairer().tick(System.nanoTime()));
    long scrubBytes = configuration.value(Settings.SCRUB_BYTES_PER_SECOND) * SCRUB.toSeconds();
    if (scrubBytes > 0) {
      ValueScrubber scrubber = values.environment().scrubber();
      every(SCRUB, scrubbing, () -> scrubber.tick(scrubBytes, System.nanoTime()));
    }
    every(DiskReserve.PERIOD, dataDisk, reserve::tick);
    DiskReclaimer reclaimer = new DiskReclaimer(this::allGroups, reserve::isLow, System::nanoTime);
    every(DiskReclaimer.PERIOD, erasing, reclaimer::tick);
    startErasures();
  }

  private void startErasures() {
    InstantSource clock = group.environment().clock();
    ErasureFile file = new ErasureFile(configuration.value(Settings.DATA_DIR), clock.instant());
    erasureFile = file;
    // Another thread saves requests, since an erasure may keep its own busy for hours.
    every(
        ERASURE_REQUESTS,
        dataDisk,
        () -> {
          if (values.takeErasureRequest()) {
            file.request();
          }
        });
    Duration interval = configuration.value(Settings.ERASE_INTERVAL);
    ErasureSchedule erasures =
        new ErasureSchedule(
            interval, file, this::allGroups, reserve::isLow, clock, System::nanoTime);
    every(
        ErasureSchedule.PERIOD,
        erasing,
        () -> {
          // Until the node is ready, an erasure would miss the shards that are not open yet.
          if (status.replicaNotReady() == null) {
            erasures.tick();
          }
        });
  }

  private Instant lastErasure() {
    ErasureFile file = erasureFile;
    return file == null ? Instant.EPOCH : file.lastComplete();
  }

  private void checkSecurity() {
    if (group.readGate().hasCaughtUp()) {
      security.tick(standbyAuth::requiresCredentials);
    }
  }

  private List<Group> allGroups() {
    return Stream.concat(Stream.of(group), shards.shards().stream()).toList();
  }

  private long snapshotBytes() {
    return allGroups().stream()
        .map(Group::stateMachine)
        .mapToLong(
            state ->
                state.heapBytes() + state.keySpace().sharedKeyBytes() + state.history().bytes())
        .sum();
  }

  private void checkHealth() {
    health.tick();
    alarms.tick();
  }

  private void startShardTasks() {
    shards.shardClient().stats().searchOn(halving);
    every(SHARDS, opening, shards::reconcile);
    every(SHARDS, moving, this::transferKeys);
    every(SHARDS, new LeaseCopies(shards)::endOrphans);
    every(SHARDS, new AuthStatePropagator(shards)::reconcileLedGroups);
    shardMaintenance.get().tasks().forEach(task -> every(MEMBERS, planning, task));
    every(SHARDS, planning, shards.shardClient().stats()::limitWrites);
    every(SHARDS, new IntentResolver(shards, System::nanoTime)::tick);
  }

  private void transferKeys() {
    transferWorker.start(transfer -> transfers.execute(() -> run(transfer)));
  }

  private void abandonOverdue() {
    group.commit().abandonOverdue();
    shards.shards().forEach(shard -> shard.commit().abandonOverdue());
  }

  private void maintainHistory() {
    history.tick(group.historyCompactor());
    shards.shards().forEach(shard -> history.tick(shard.historyCompactor()));
  }

  private void sweepAll() {
    sweep(group);
    shards.shards().forEach(PeriodicTasks::sweep);
  }

  private static void sweep(Group group) {
    var _ =
        group
            .ttlSweeper()
            .sweep()
            .whenComplete(
                (outcome, error) -> {
                  if (error != null) {
                    LOG.error("expired keys could not be removed; retrying", error);
                  }
                });
  }

  private void every(Duration period, Runnable task) {
    every(period, executor, task);
  }

  private static void every(Duration period, ScheduledExecutorService thread, Runnable task) {
    Runnable once =
        () -> {
          run(task);
          every(period, thread, task);
        };
    try {
      var _ = thread.schedule(once, delayNanos(period, System.nanoTime()), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException stopped) {
      LOG.debug("a periodic task ends with its node");
    }
  }

  /** Returns the period, shortened so that it ends at a multiple of {@link #STEP}. */
  static long delayNanos(Duration period, long nowNanos) {
    long nanos = period.toNanos();
    return period.compareTo(STEP) < 0
        ? nanos
        : nanos - Math.floorMod(nowNanos + nanos, STEP.toNanos());
  }

  /** Runs a task. The executor alone would hide an Error, and never run the task again. */
  static void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException error) {
      LOG.error("a periodic task failed; it runs again", error);
    } catch (Error error) {
      Thread thread = Thread.currentThread();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
    }
  }

  /** Stores the last changes in the continuous backup, if this node writes one. Blocks briefly. */
  void flushArchive() {
    if (archiver.isEmpty() || !archiver.get().progress().isWriter()) {
      return;
    }
    try {
      var _ =
          archiving
              .submit(archiver.get()::flush)
              .get(FLUSH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
      LOG.warn("the node stops, and the continuous backup may still lack its last writes");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void stop() {
    executor.shutdownNow();
    files.shutdownNow();
    dataDisk.shutdownNow();
    backups.shutdownNow();
    archiving.shutdownNow();
    keys.shutdownNow();
    scrubbing.shutdown(); // an interrupt would close the file to which a repair writes
    erasing.shutdown(); // for the same reason; it ends with its next write
    opening.shutdownNow();
    moving.shutdownNow();
    transfers.shutdownNow();
    planning.shutdownNow();
    halving.shutdownNow();
    askingPrimary.shutdownNow();
    following.shutdown(); // a copy reads value files; it ends with its next write
  }
}
