package io.raftkv.bootstrap.wiring;

import dagger.Module;
import dagger.Provides;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.access.ApiKeyUsage;
import io.raftkv.application.account.AdminBootstrap;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.archive.Archiver;
import io.raftkv.application.backup.BackupSchedule;
import io.raftkv.application.health.ReadWarmup;
import io.raftkv.application.health.Readiness;
import io.raftkv.application.node.AuthMaintenance;
import io.raftkv.application.node.ErasureSchedule;
import io.raftkv.application.node.GroupMaintenance;
import io.raftkv.application.node.NodeTasks;
import io.raftkv.application.node.ShardMaintenance;
import io.raftkv.application.port.ServerLog;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.placement.BalancerOptions;
import io.raftkv.application.standby.SiteCheck;
import io.raftkv.application.standby.StandbyAuth;
import io.raftkv.application.standby.StandbyFollower;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.ShardSettings;
import io.raftkv.bootstrap.logging.Log4jServerLog;
import io.raftkv.bootstrap.metrics.HistoryMeters;
import io.raftkv.bootstrap.metrics.ShardMonitor;
import io.raftkv.bootstrap.node.NodeValues;
import java.time.Duration;
import java.util.Optional;

/** The wiring of the periodic tasks that the application defines. */
@Module
interface TaskModule {
  @Provides
  static NodeTasks tasks(
      Configuration configuration,
      MeterRegistry registry,
      ReplicaHost host,
      Readiness readiness,
      ReadWarmup reads,
      Optional<AdminBootstrap> firstAdmin,
      ApiKeyUsage keyUsage,
      Standby standby,
      StandbyFollower follower,
      StandbyAuth standbyAuth,
      Optional<SiteCheck> siteCheck,
      BalancerOptions balancer,
      ShardMonitor monitor,
      NodeValues values,
      Optional<BackupSchedule> backups,
      Optional<Archiver> archiver) {
    ServerLog log = new Log4jServerLog();
    Duration retention = configuration.historyRetention(values.hasFiles());
    Duration leadersEvery = configuration.value(ShardSettings.BALANCE_LEADERS_EVERY);
    Duration eraseInterval =
        values.hasFiles() ? configuration.value(Settings.ERASE_INTERVAL) : Duration.ZERO;
    return new NodeTasks(
        host,
        readiness,
        new GroupMaintenance(
            host, reads, retention, new HistoryMeters(registry, host)::record, log),
        new AuthMaintenance(
            firstAdmin, keyUsage, standby, configuration.value(Settings.JWT_SECRET), log),
        follower,
        standbyAuth,
        siteCheck,
        configuration.value(Settings.RAFT_ENABLED)
            ? Optional.of(new ShardMaintenance(balancer, leadersEvery, monitor::changed, log))
            : Optional.empty(),
        Optional.of(
            new ErasureSchedule(
                eraseInterval,
                values.erasures(),
                host::all,
                host.environment().clock(),
                host::nanoTime,
                log)),
        backups,
        archiver);
  }
}
