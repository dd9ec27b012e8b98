package io.raftkv.bootstrap.wiring;

import dagger.Module;
import dagger.Provides;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.application.health.DiskProbe;
import io.raftkv.application.health.HealthMonitor;
import io.raftkv.application.health.ReadWarmup;
import io.raftkv.application.health.Readiness;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.health.DiskLatency;
import io.raftkv.bootstrap.health.FolderSync;
import jakarta.inject.Singleton;
import java.nio.file.Path;

/** The wiring of the rules of health and readiness to the disk, the clock and the settings. */
@Module
interface HealthModule {
  @Provides
  @Singleton
  static ReadWarmup warmup(ReadGate readGate) {
    return new ReadWarmup(readGate, System::nanoTime);
  }

  @Provides
  @Singleton
  static DiskProbe dataDisk(Configuration configuration) {
    Path folder = configuration.value(Settings.DATA_DIR).resolve(DataDirectory.SNAPSHOTS);
    return new DiskProbe(folder.toString(), new FolderSync(folder));
  }

  @Provides
  @Singleton
  static HealthMonitor health(
      ReplicaHost shards, DiskLatency disk, DiskProbe dataDisk, Configuration configuration) {
    return new HealthMonitor(
        shards, configuration.electionTimeout(), disk::isWriting, disk::writes, dataDisk);
  }

  @Provides
  @Singleton
  static Readiness readiness(
      ReplicaHost shards, ReadWarmup reads, HealthMonitor health, Configuration configuration) {
    return new Readiness(shards, reads, health, configuration.value(Settings.AUTH_ENABLED));
  }
}
