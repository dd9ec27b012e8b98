package io.raftkv.bootstrap.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.adapters.storage.value.ValueScrubber;
import io.raftkv.application.archive.Archiver;
import io.raftkv.application.group.Group;
import io.raftkv.application.health.DiskProbe;
import io.raftkv.application.health.HealthEvaluator;
import io.raftkv.application.health.HealthMonitor;
import io.raftkv.application.node.PeriodicTask;
import io.raftkv.application.node.TaskThread;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.shard.control.ShardMaintenance;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.core.NodeDisks;
import io.raftkv.bootstrap.core.NodeTasks;
import io.raftkv.bootstrap.health.DiskMonitor;
import io.raftkv.bootstrap.health.HeapTrimmer;
import io.raftkv.bootstrap.join.JoinClient;
import io.raftkv.bootstrap.metrics.DiskMeters;
import io.raftkv.bootstrap.metrics.ShardMonitor;
import io.raftkv.bootstrap.metrics.ValueMeters;
import io.raftkv.bootstrap.startup.HeapGuard;
import io.raftkv.bootstrap.time.NodeClock;
import io.raftkv.bootstrap.tls.NodeCertificates;
import io.raftkv.bootstrap.tls.NodeTls;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Runs the {@link NodeTasks}, and the tasks that only a real node has: those for its files, its
 * sockets and its JVM.
 */
@Singleton
final class PeriodicTasks {
  private static final Logger LOG = LogManager.getLogger(PeriodicTasks.class);

  private static final Duration CATCH_UP = Duration.ofMillis(100);
  private static final Duration JOIN = Duration.ofMillis(500);

  private static final Duration MAINTENANCE = Duration.ofMillis(200);

  private static final Duration FILES = Duration.ofSeconds(2);

  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration SCRUB = Duration.ofSeconds(1);

  private final Configuration configuration;
  private final MeterRegistry registry;
  private final NodeTasks tasks;
  private final ShardMonitor shardMonitor;
  private final NodeState status;
  private final SecurityGuard security;
  private final HealthMonitor health;
  private final AlarmMonitor alarms;
  private final DiskMonitor disk;
  private final DiskProbe dataDisk;
  private final Replication first;
  private final Endpoints endpoints;
  private final Peers peers;
  private final NodeCertificates tls;
  private final NodeEncryption encryption;
  private final NodeValues values;
  private final NodeClock clock;
  private final ClockJumpFile clockJump;
  private final DiskReserve reserve;
  private final TaskThreads threads = new TaskThreads();

  @Inject
  PeriodicTasks(
      Configuration configuration,
      MeterRegistry registry,
      NodeTasks tasks,
      ShardMonitor shardMonitor,
      NodeState status,
      SecurityGuard security,
      HealthMonitor health,
      AlarmMonitor alarms,
      DiskMonitor disk,
      NodeDisks disks,
      Replication first,
      Endpoints endpoints,
      Peers peers,
      NodeCertificates tls,
      NodeEncryption encryption,
      NodeValues values,
      NodeClock clock) {
    this.configuration = configuration;
    this.registry = registry;
    this.tasks = tasks;
    this.shardMonitor = shardMonitor;
    this.status = status;
    this.security = security;
    this.health = health;
    this.alarms = alarms;
    this.disk = disk;
    this.dataDisk = disks.data();
    this.first = first;
    this.endpoints = endpoints;
    this.peers = peers;
    this.tls = tls;
    this.encryption = encryption;
    this.values = values;
    this.clock = clock;
    this.clockJump = new ClockJumpFile(configuration.value(Settings.DATA_DIR), clock.store());
    this.reserve =
        new DiskReserve(
            List.of(
                configuration.value(Settings.DATA_DIR).toFile(),
                configuration.logFolder().toFile()),
            this::snapshotBytes,
            values.environment());
  }

  /** Starts the tasks of a node that listens, even before it serves. */
  void startMonitors(boolean ownsJvm, HeapGuard guard) {
    clockJump.resume();
    tls.all().forEach(own -> every(FILES, TaskThread.FILES, own::reload));
    tls.clients()
        .map(NodeTls::revocations)
        .ifPresent(lists -> every(FILES, TaskThread.FILES, () -> endpoints.closeRevoked(lists)));
    every(HealthEvaluator.PERIOD, this::checkHealth);
    every(HealthEvaluator.PERIOD, endpoints::tick);
    if (ownsJvm) {
      every(MAINTENANCE, () -> guard.tick(() -> status.status().notReady() == null));
      every(HeapTrimmer.PERIOD, HeapTrimmer.ofThisProcess()::tick);
    }
    every(DiskMonitor.PERIOD, TaskThread.DATA_DISK, disk::tick);
    Set<Path> folders =
        new LinkedHashSet<>(
            List.of(configuration.value(Settings.DATA_DIR), configuration.logFolder()));
    DiskMeters room = new DiskMeters(registry, List.copyOf(folders));
    alarms.setDiskMeters(room);
    every(FILES, TaskThread.DATA_DISK, room::tick);
    ValueMeters.bindMaintenance(registry, reserve::isLow, values.erasures()::lastComplete);
  }

  /** Works as {@link NodeTasks#prepare}. */
  void prepare() {
    tasks.prepare();
  }

  /** Starts the tasks of a node that serves. */
  void serve() {
    tasks.start(threads);
    if (configuration.value(Settings.RAFT_ENABLED)) {
      every(ShardMaintenance.PLANNING, TaskThread.PLANNING, shardMonitor::tick);
    }
    every(MAINTENANCE, this::checkSecurity);
    every(HealthEvaluator.PERIOD, TaskThread.DATA_DISK, clockJump::update);
    every(DiskProbe.PERIOD, TaskThread.DISK_PROBE, dataDisk::run);
    if (encryption.isRewritten()) {
      every(CATCH_UP, TaskThread.KEYS, this::finishRewrite);
    }
    encryption.period().ifPresent(period -> every(period, TaskThread.KEYS, encryption::tick));
    if (values.hasFiles()) {
      startValueTasks();
    }
    if (!configuration.value(Settings.JOIN_ADDR).isEmpty()) {
      JoinClient request =
          JoinClient.of(first, configuration, tls.clients(), peers.network().joinTransport());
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
      encryption.started(tasks.host().hasAllReplicas());
    }
  }

  private void startValueTasks() {
    every(SCRUB, TaskThread.SCRUB, () -> values.environment().repairer().tick(System.nanoTime()));
    long scrubBytes = configuration.value(Settings.SCRUB_BYTES_PER_SECOND) * SCRUB.toSeconds();
    if (scrubBytes > 0) {
      ValueScrubber scrubber = values.environment().scrubber();
      every(SCRUB, TaskThread.SCRUB, () -> scrubber.tick(scrubBytes, System.nanoTime()));
    }
    threads.start(
        new PeriodicTask(
            DiskReserve.PERIOD, TaskThread.DATA_DISK, reserve::tick, reserve::isAmple));
  }

  private void checkSecurity() {
    if (tasks.host().cluster().readGate().hasCaughtUp()) {
      security.tick(tasks.standbyAuth()::requiresCredentials);
    }
  }

  private long snapshotBytes() {
    return tasks.host().all().stream()
        .map(Group::stateMachine)
        .mapToLong(
            state ->
                state.heapBytes() + state.keySpace().sharedKeyBytes() + state.history().bytes())
        .sum();
  }

  private void checkHealth() {
    clock.tick();
    health.tick();
    alarms.tick();
  }

  private void every(Duration period, Runnable action) {
    threads.start(new PeriodicTask(period, action));
  }

  private void every(Duration period, TaskThread thread, Runnable action) {
    threads.start(new PeriodicTask(period, thread, action));
  }

  /** Stores the last changes in the continuous backup, if this node writes one. Blocks briefly. */
  void flushArchive() {
    Optional<Archiver> archiver = tasks.archiver();
    if (archiver.isEmpty() || !archiver.get().progress().isWriter()) {
      return;
    }
    try {
      var _ =
          threads
              .executor(TaskThread.ARCHIVE)
              .submit(archiver.get()::flush)
              .get(FLUSH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
      LOG.warn("the node stops, and the continuous backup may still lack its last writes");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void stop() {
    threads.stop();
  }
}
