package io.raftkv.simulation.cluster;

import dagger.Module;
import dagger.Provides;
import io.raftkv.application.account.AdminBootstrap;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.health.DiskProbe;
import io.raftkv.application.load.LoadAccount;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.backup.StateExport;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.host.ReplicaPeers;
import io.raftkv.bootstrap.core.AccessOptions;
import io.raftkv.bootstrap.core.BackupPorts;
import io.raftkv.bootstrap.core.BalancingOptions;
import io.raftkv.bootstrap.core.NodeDisks;
import io.raftkv.bootstrap.core.NodeThreads;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.engine.SimulatedExecutor;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.log.StoredSnapshot;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;

/** The simulated machine of a server. */
@Module
interface SimulatedPorts {
  @Provides
  @Singleton
  static Environment environment(StoreClock clock, SimulatedProcess process) {
    SeededRandom random = process.simulator().random();
    return new Environment(clock, process, random, random);
  }

  @Provides
  @Singleton
  static NodeThreads threads(SimulatedProcess process) {
    return new NodeThreads(
        new ReplicaHost.Threads(process.threads(), new SimulatedExecutor(process), process::start),
        new SimulatedExecutor(process));
  }

  @Provides
  static NodeDisks disks() {
    return new NodeDisks(() -> false, () -> 0, new DiskProbe("", () -> {}));
  }

  @Provides
  static LoadAccount account(SimulatedProcess process) {
    return new LoadAccount(process::nanoTime);
  }

  @Provides
  static ReplicaPeers peers(SimulatedCluster cluster, SimulatedProcess process) {
    return shard -> cluster.group(shard).removalCheck(process);
  }

  @Provides
  static StateExport export() {
    return state -> StoredSnapshot.of(state).asSnapshot();
  }

  @Provides
  static AccessOptions access(SimulatedCluster cluster) {
    return new AccessOptions(
        cluster.settings().hasUsers(),
        () -> false,
        false,
        Optional.empty(),
        new AdminBootstrap.Secrets("password", Server.ADMIN_KEY, false),
        Duration.ofHours(1));
  }

  @Provides
  static Optional<BalancingOptions> balancing(SimulatedCluster cluster) {
    return Optional.of(new BalancingOptions(cluster.settings().balancer(), Duration.ofSeconds(5)));
  }

  @Provides
  @Singleton
  static Optional<BackupPorts> backups(SimulatedCluster cluster, SimulatedProcess process) {
    return cluster.backupsOf(process);
  }

  @Provides
  @Singleton
  static Optional<ChangeSource> otherSite(SimulatedCluster cluster, SimulatedProcess process) {
    return Optional.ofNullable(cluster.otherSite(process));
  }
}
