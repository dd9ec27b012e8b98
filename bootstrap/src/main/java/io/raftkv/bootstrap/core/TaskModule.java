package io.raftkv.bootstrap.core;

import dagger.Module;
import dagger.Provides;
import io.raftkv.application.archive.Archiver;
import io.raftkv.application.backup.BackupSchedule;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.group.Group;
import io.raftkv.application.health.HealthMonitor;
import io.raftkv.application.health.ReadWarmup;
import io.raftkv.application.health.Readiness;
import io.raftkv.application.node.AuthMaintenance;
import io.raftkv.application.node.ErasureSchedule;
import io.raftkv.application.node.ErasureState;
import io.raftkv.application.node.GroupMaintenance;
import io.raftkv.application.port.ServerLog;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.shard.control.ShardMaintenance;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.standby.SiteCheck;
import io.raftkv.application.standby.StandbyAuth;
import io.raftkv.application.standby.StandbyFollower;
import jakarta.inject.Singleton;
import java.util.Optional;

/** The wiring of a node's periodic tasks, and of the rules for its health and readiness. */
@Module
public interface TaskModule {
  @Provides
  @Singleton
  static ReadWarmup warmup(Group first) {
    return new ReadWarmup(first.readGate(), first.environment().scheduler()::nanoTime);
  }

  @Provides
  @Singleton
  static HealthMonitor health(
      Replication first, ReplicaHost host, NodeOptions options, NodeDisks disks) {
    return new HealthMonitor(
        first, host, options.electionTimeout(), disks.isWriting(), disks.writes(), disks.data());
  }

  @Provides
  @Singleton
  static Readiness readiness(
      Replication first,
      ReplicaHost host,
      ReadWarmup reads,
      HealthMonitor health,
      AccessOptions access) {
    return new Readiness(first, host, reads, health, access.isEnabled());
  }

  @Provides
  static NodeTasks tasks(
      NodeOptions options,
      Group first,
      ReplicaHost host,
      Readiness readiness,
      ReadWarmup reads,
      AuthMaintenance auth,
      StandbyFollower follower,
      StandbyAuth standbyAuth,
      Optional<SiteCheck> siteCheck,
      Optional<BalancingOptions> balancing,
      ErasureState erasures,
      Optional<BackupSchedule> backups,
      Optional<Archiver> archiver,
      StoreClock clock,
      NodeObserver observer,
      ServerLog log) {
    return new NodeTasks(
        host,
        readiness,
        new GroupMaintenance(
            host, first.leaseExpirer(), reads, options.historyRetention(), observer::evicted, log),
        auth,
        follower,
        standbyAuth,
        siteCheck,
        balancing.map(
            own -> new ShardMaintenance(own.rules(), own.leadersEvery(), observer::changed, log)),
        new ErasureSchedule(
            options.eraseInterval(), erasures, host::all, clock, host::nanoTime, log),
        backups,
        archiver);
  }
}
