package io.raftkv.bootstrap.core;

import dagger.Module;
import dagger.Provides;
import io.raftkv.application.api.admin.Backups;
import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Snapshots;
import io.raftkv.application.archive.ArchiveCatalog;
import io.raftkv.application.archive.Archiver;
import io.raftkv.application.backup.BackupSchedule;
import io.raftkv.application.backup.ForkCheck;
import io.raftkv.application.backup.StoreBackups;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.cluster.ClusterState;
import io.raftkv.application.cluster.StoreIdentity;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.ServerLog;
import io.raftkv.application.port.changelog.ChangeCodec;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The wiring of the backups that a node takes by itself, if it takes any. */
@Module
public interface BackupModule {
  /** Provides the catalog of the continuous backup; empty if that is off. */
  @Provides
  @Singleton
  static Optional<ArchiveCatalog> catalog(
      Optional<BackupPorts> backups, ChangeCodec codec, StoreClock clock) {
    return backups.flatMap(
        ports ->
            ports.window().map(window -> new ArchiveCatalog(ports.store(), codec, window, clock)));
  }

  @Provides
  @Singleton
  static Optional<BackupSchedule> schedule(
      Optional<BackupPorts> backups,
      NodeOptions options,
      Group first,
      ClusterState cluster,
      Snapshots snapshots,
      ChangeLog changes,
      Optional<ArchiveCatalog> catalog) {
    if (backups.isEmpty()) {
      return Optional.empty();
    }
    BackupPorts ports = backups.get();
    Environment environment = first.environment();
    StoreBackups stored =
        new StoreBackups(
            ports.store(),
            ports.format(),
            snapshots,
            ports.retention(),
            environment,
            new StoreIdentity(
                () -> cluster.view().storeId(), first.commit()::submit, environment.secureRandom()),
            new ForkCheck(changes, !options.hasPeers(), environment.clock().instant()),
            catalog.orElse(null));
    BooleanSupplier leads = () -> cluster.leadership().isLeader();
    return Optional.of(
        new BackupSchedule(
            stored, ports.every(), environment, leads, ports.observer(), ports.reasons()));
  }

  @Provides
  @Singleton
  static Optional<Archiver> archiver(
      Optional<BackupPorts> backups,
      Optional<ArchiveCatalog> catalog,
      Optional<BackupSchedule> schedule,
      ChangeLog changes,
      Cluster members,
      Environment environment,
      ServerLog log) {
    if (backups.isEmpty() || catalog.isEmpty() || schedule.isEmpty()) {
      return Optional.empty();
    }
    Supplier<OptionalLong> term =
        () -> members.leads() ? OptionalLong.of(members.leadership().term()) : OptionalLong.empty();
    BackupPorts ports = backups.get();
    return Optional.of(
        new Archiver(
            catalog.get(),
            changes,
            ports.encryptor(),
            schedule.get(),
            term,
            environment,
            log,
            ports.reasons()));
  }

  @Provides
  static Backups backups(Optional<Archiver> archiver, Optional<BackupSchedule> schedule) {
    return archiver.map(Backups.class::cast).or(() -> schedule).orElse(Backups.NONE);
  }
}
