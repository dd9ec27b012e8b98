package io.raftkv.bootstrap.wiring;

import dagger.Module;
import dagger.Provides;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.ChangeLogCodec;
import io.raftkv.application.api.admin.Backups;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Snapshots;
import io.raftkv.application.archive.ArchiveCatalog;
import io.raftkv.application.archive.Archiver;
import io.raftkv.application.backup.BackupSchedule;
import io.raftkv.application.backup.ForkCheck;
import io.raftkv.application.backup.RetentionPolicy;
import io.raftkv.application.backup.StoreBackups;
import io.raftkv.application.backup.StoreIdentity;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.application.shard.backup.MergedChangeLog;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.bootstrap.backup.BackupLogger;
import io.raftkv.bootstrap.backup.VerifiedFormat;
import io.raftkv.bootstrap.config.BackupSettings;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.logging.Log4jServerLog;
import io.raftkv.bootstrap.metrics.BackupMeters;
import io.raftkv.bootstrap.node.Adapters;
import io.raftkv.bootstrap.problem.IoReason;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;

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
  static Optional<BackupStore> store(Configuration configuration, Adapters adapters) {
    return configuration
        .value(BackupSettings.TO)
        .map(address -> address.open(BackupSettings.access(configuration)))
        .map(own -> adapters.of(BackupStore.class, own));
  }

  @Provides
  @Singleton
  static Optional<BackupSchedule> schedule(
      Configuration configuration,
      DataKeys keys,
      Snapshots snapshots,
      ReplicaHost groups,
      Cluster cluster,
      Environment environment,
      Optional<ArchiveCatalog> catalog,
      Optional<BackupStore> store,
      Optional<BackupMeters> meters) {
    if (store.isEmpty() || meters.isEmpty()) {
      return Optional.empty();
    }
    BackupStore backupStore = store.get();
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
                () -> groups.first().stateMachine().view().storeId(),
                groups.first().commit()::submit,
                environment.secureRandom()),
            new ForkCheck(
                new MergedChangeLog(groups),
                !configuration.value(Settings.RAFT_ENABLED),
                environment.clock().instant()),
            catalog.orElse(null));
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

  /** Provides the catalog of the continuous backup; empty if that is off. */
  @Provides
  @Singleton
  static Optional<ArchiveCatalog> catalog(
      Configuration configuration, StoreClock clock, Optional<BackupStore> store) {
    return store
        .filter(_ -> configuration.value(BackupSettings.CONTINUOUS))
        .map(
            backupStore ->
                new ArchiveCatalog(
                    backupStore,
                    new ChangeLogCodec(),
                    configuration.value(BackupSettings.CONTINUOUS_WINDOW),
                    clock,
                    clock::horizon));
  }

  @Provides
  @Singleton
  static Optional<Archiver> archiver(
      Configuration configuration,
      DataKeys keys,
      ReplicaHost groups,
      Cluster cluster,
      Optional<ArchiveCatalog> catalog,
      Optional<BackupSchedule> schedule) {
    if (catalog.isEmpty() || schedule.isEmpty()) {
      return Optional.empty();
    }
    Archiver archiver =
        new Archiver(
            catalog.get(),
            new MergedChangeLog(groups),
            new VerifiedFormat(configuration.value(BackupSettings.RECIPIENTS), keys),
            schedule.get(),
            () ->
                cluster.leads()
                    ? OptionalLong.of(cluster.leadership().term())
                    : OptionalLong.empty(),
            groups.environment(),
            new Log4jServerLog(),
            IoReason::of);
    return Optional.of(archiver);
  }

  @Provides
  static Backups backups(Optional<Archiver> archiver, Optional<BackupSchedule> schedule) {
    return archiver.map(Backups.class::cast).or(() -> schedule).orElse(Backups.NONE);
  }
}
