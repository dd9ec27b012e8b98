package io.raftkv.bootstrap.wiring;

import dagger.Binds;
import dagger.Module;
import dagger.Provides;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.member.TemporarySnapshots;
import io.raftkv.application.health.DiskProbe;
import io.raftkv.application.node.ErasureState;
import io.raftkv.application.port.backup.StateExport;
import io.raftkv.application.shard.host.ReplicaFiles;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.core.GroupAdapters;
import io.raftkv.bootstrap.core.NodeDisks;
import io.raftkv.bootstrap.health.DiskLatency;
import io.raftkv.bootstrap.health.DiskMonitor;
import io.raftkv.bootstrap.health.FolderSync;
import io.raftkv.bootstrap.node.GroupLogs;
import io.raftkv.bootstrap.node.NodeEncryption;
import io.raftkv.bootstrap.node.NodeValues;
import io.raftkv.bootstrap.node.ShardFolders;
import io.raftkv.bootstrap.startup.HeapGuard;
import io.raftkv.bootstrap.startup.StartupErrors;
import jakarta.inject.Singleton;
import java.nio.file.Path;

/**
 * The wiring of storage: the logs and files of the groups, their keys, and the checks of the disks.
 */
@Module
interface StorageModule {

  /** Provides the data folder as it was before this start. */
  @Provides
  @Singleton
  static DataDirectory directory(Configuration configuration) {
    Path data = configuration.value(Settings.DATA_DIR);
    return DataDirectory.read(
        data,
        configuration.raftFolder(),
        error -> StartupErrors.storing(error, data, configuration.logFolder()));
  }

  @Provides
  static DataKeys keys(NodeEncryption encryption) {
    return encryption.keys();
  }

  @Provides
  @Singleton
  static DiskLatency disk() {
    return new DiskLatency();
  }

  @Provides
  @Singleton
  static DiskMonitor diskMonitor(Configuration configuration, DiskLatency disk) {
    return new DiskMonitor(disk, configuration.logFolder(), configuration.slowSync());
  }

  @Provides
  @Singleton
  static NodeDisks disks(Configuration configuration, DiskLatency log) {
    Path folder = configuration.value(Settings.DATA_DIR).resolve(DataDirectory.SNAPSHOTS);
    return new NodeDisks(
        log::isWriting, log::writes, new DiskProbe(folder.toString(), new FolderSync(folder)));
  }

  @Provides
  @Singleton
  static HeapGuard heapGuard(Configuration configuration, NodeValues values) {
    return new HeapGuard(configuration, values.hasFiles());
  }

  @Binds
  GroupAdapters groups(GroupLogs logs);

  @Binds
  ReplicaFiles replicaFiles(ShardFolders folders);

  @Provides
  static ShardFolders folders(Configuration configuration) {
    return new ShardFolders(configuration.value(Settings.DATA_DIR), configuration.raftFolder());
  }

  @Provides
  static StateExport export(Configuration configuration, DataKeys keys) {
    return new TemporarySnapshots(configuration.value(Settings.DATA_DIR), keys);
  }

  @Provides
  static ErasureState erasures(NodeValues values) {
    return values.erasures();
  }
}
