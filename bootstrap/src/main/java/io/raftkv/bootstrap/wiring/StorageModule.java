package io.raftkv.bootstrap.wiring;

import dagger.Module;
import dagger.Provides;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.adapters.storage.cache.CaffeinePointReadCache;
import io.raftkv.adapters.storage.cache.NoPointReadCache;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.application.load.LoadAccount;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.health.DiskLatency;
import io.raftkv.bootstrap.health.DiskMonitor;
import io.raftkv.bootstrap.metrics.EtcdMeters;
import io.raftkv.bootstrap.metrics.WalMeters;
import io.raftkv.bootstrap.node.NodeEncryption;
import io.raftkv.bootstrap.startup.StartupErrors;
import jakarta.inject.Singleton;
import java.nio.file.Path;

/** The wiring of storage: its keys, the disk monitor, and the cache in memory. */
@Module
final class StorageModule {
  private StorageModule() {}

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

  /** Provides the metrics of log and snapshots. In a cluster the log is that of Ratis. */
  @Provides
  @Singleton
  static WalMeters meters(
      MeterRegistry registry, DiskLatency disk, EtcdMeters etcd, LoadAccount account) {
    return new WalMeters(registry, etcd.syncs(account.log().syncs(disk)));
  }

  @Provides
  @Singleton
  static PointReadCache cache(Configuration configuration) {
    return configuration.value(Settings.CACHE_ENABLED)
        ? new CaffeinePointReadCache(
            configuration.value(Settings.CACHE_MAX_SIZE), configuration.value(Settings.CACHE_TTL))
        : new NoPointReadCache();
  }
}
