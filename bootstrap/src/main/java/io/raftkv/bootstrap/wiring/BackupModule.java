package io.raftkv.bootstrap.wiring;

import dagger.Module;
import dagger.Provides;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.adapters.backup.BackupLocation;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Snapshots;
import io.raftkv.application.backup.BackupSchedule;
import io.raftkv.application.backup.RetentionPolicy;
import io.raftkv.application.backup.StoreBackups;
import io.raftkv.application.backup.StoreIdentity;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.bootstrap.backup.BackupLogger;
import io.raftkv.bootstrap.backup.VerifiedFormat;
import io.raftkv.bootstrap.config.BackupSettings;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.metrics.BackupMeters;
import io.raftkv.bootstrap.problem.IoReason;
import io.raftkv.domain.state.StateMachine;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/** The wiring of the backups that a node takes by itself, if it takes any. */
@Module
final class BackupModule {
  private BackupModule() {}

  /** Provides the metrics of backups; empty if the node takes none. */
  @Provides
  @Singleton
  static Optional<BackupMeters> meters(
      Configuration configuration, MeterRegistry registry, InstantSource clock) {
    return configuration
        .value(BackupSettings.TO)
        .map(_ -> new BackupMeters(registry, configuration.value(BackupSettings.EVERY), clock));
  }

  @Provides
  @Singleton
  static Optional<BackupSchedule> schedule(
      Configuration configuration,
      DataKeys keys,
      Snapshots snapshots,
      StateMachine stateMachine,
      GroupCommit groupCommit,
      Cluster cluster,
      Environment environment,
      Optional<BackupMeters> meters) {
    Optional<BackupLocation> address = configuration.value(BackupSettings.TO);
    if (address.isEmpty() || meters.isEmpty()) {
      return Optional.empty();
    }
    BackupStore backupStore = address.get().open(BackupSettings.access(configuration));
    StoreBackups backups =
        new StoreBackups(
            backupStore,
            new VerifiedFormat(configuration.value(BackupSettings.RECIPIENTS), keys),
            snapshots,
            new RetentionPolicy(
                Math.toIntExact(configuration.value(BackupSettings.KEEP)),
                Math.toIntExact(configuration.value(BackupSettings.KEEP_DAYS))),
            environment,
            new StoreIdentity(
                () -> stateMachine.view().storeId(),
                groupCommit::submit,
                environment.secureRandom()));
    Duration every = configuration.value(BackupSettings.EVERY);
    return Optional.of(
        new BackupSchedule(
            backups,
            every,
            environment,
            () -> cluster.leadership().isLeader(),
            new BackupLogger(backupStore.describe(), meters.get()),
            IoReason::of));
  }
}
