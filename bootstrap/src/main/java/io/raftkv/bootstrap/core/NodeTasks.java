package io.raftkv.bootstrap.core;

import io.raftkv.application.archive.ArchiveCleaner;
import io.raftkv.application.archive.Archiver;
import io.raftkv.application.backup.BackupSchedule;
import io.raftkv.application.health.Readiness;
import io.raftkv.application.node.AuthMaintenance;
import io.raftkv.application.node.ErasureSchedule;
import io.raftkv.application.node.GroupMaintenance;
import io.raftkv.application.node.PeriodicTask;
import io.raftkv.application.node.TaskRunner;
import io.raftkv.application.node.TaskThread;
import io.raftkv.application.shard.control.ShardMaintenance;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.standby.SiteCheck;
import io.raftkv.application.standby.StandbyAuth;
import io.raftkv.application.standby.StandbyFollower;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The periodic tasks of all features of a node that serves. A real node adds only the tasks that
 * look after its files, sockets and JVM.
 *
 * @param siteCheck empty if the node knows no other site
 * @param shards empty if the node balances no shards
 */
public record NodeTasks(
    ReplicaHost host,
    Readiness readiness,
    GroupMaintenance groups,
    AuthMaintenance auth,
    StandbyFollower follower,
    StandbyAuth standbyAuth,
    Optional<SiteCheck> siteCheck,
    Optional<ShardMaintenance> shards,
    ErasureSchedule erasures,
    Optional<BackupSchedule> backups,
    Optional<Archiver> archiver) {
  private static final Duration ROLE = Duration.ofMillis(200);
  private static final Duration BACKUPS = Duration.ofMillis(500);

  /**
   * Lets a node without peers create the first user and ask the other site, before it serves.
   * Blocks.
   */
  public void prepare() {
    if (host.cluster().readGate().hasCaughtUp()) {
      auth.createFirstAdmin();
      siteCheck.ifPresent(SiteCheck::run);
    }
  }

  /** Starts all tasks. Call this once, when the first group serves. */
  public void start(TaskRunner runner) {
    List<PeriodicTask> tasks = new ArrayList<>(groups.tasks());
    tasks.addAll(auth.tasks());
    tasks.add(standbyStarter(runner));
    siteCheck.ifPresent(
        check ->
            tasks.add(new PeriodicTask(StandbyFollower.PERIOD, TaskThread.STANDBY, check::run)));
    shards.ifPresent(own -> tasks.addAll(own.tasks(host, runner)));
    // A missing security setting keeps only clients out, so backups and erasures do not ask for it.
    tasks.addAll(erasures.tasks(() -> readiness.notReady() == null, runner));
    backups.ifPresent(
        own ->
            tasks.add(
                new PeriodicTask(
                    BACKUPS, TaskThread.BACKUPS, () -> own.tick(readiness.notReady()))));
    archiver.ifPresent(own -> tasks.addAll(tasksOf(own)));
    tasks.forEach(runner::start);
  }

  private static List<PeriodicTask> tasksOf(Archiver archiver) {
    return List.of(
        new PeriodicTask(Archiver.PERIOD, TaskThread.ARCHIVE, archiver::run),
        new PeriodicTask(ArchiveCleaner.PERIOD, TaskThread.BACKUPS, archiver.newCleaner()::run));
  }

  /**
   * Starts the tasks for the other site once the cluster has a role, or at once if it knows that
   * site.
   */
  private PeriodicTask standbyStarter(TaskRunner runner) {
    AtomicBoolean isStarted = new AtomicBoolean();
    return new PeriodicTask(
        ROLE,
        () -> {
          if ((siteCheck.isPresent() || host.cluster().role().state() != null)
              && !isStarted.getAndSet(true)) {
            Duration period = StandbyFollower.PERIOD;
            runner.start(new PeriodicTask(period, TaskThread.STANDBY, follower::run));
            runner.start(new PeriodicTask(period, TaskThread.STANDBY_AUTH, standbyAuth::run));
          }
        });
  }
}
