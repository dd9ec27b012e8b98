package io.raftkv.bootstrap.wiring;

import dagger.Binds;
import dagger.Module;
import dagger.Provides;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.group.Group;
import io.raftkv.application.load.LoadAccount;
import io.raftkv.application.port.auth.AuthObserver;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.placement.BalancerAction;
import io.raftkv.application.store.HistoryCompactor;
import io.raftkv.bootstrap.config.BackupSettings;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.core.NodeObserver;
import io.raftkv.bootstrap.health.DiskLatency;
import io.raftkv.bootstrap.metrics.AuthMeters;
import io.raftkv.bootstrap.metrics.BackupMeters;
import io.raftkv.bootstrap.metrics.EtcdMeters;
import io.raftkv.bootstrap.metrics.GroupMeters;
import io.raftkv.bootstrap.metrics.HistoryMeters;
import io.raftkv.bootstrap.metrics.MeteredStore;
import io.raftkv.bootstrap.metrics.MetricsRegistry;
import io.raftkv.bootstrap.metrics.ShardMonitor;
import io.raftkv.bootstrap.metrics.WalMeters;
import io.raftkv.bootstrap.metrics.WatchMeters;
import io.raftkv.bootstrap.startup.HeapGuard;
import jakarta.inject.Singleton;
import java.time.InstantSource;
import java.util.Optional;

/** The wiring of metrics to the observers that the core modules know. */
@Module
interface MetersModule {
  /** Binds the registry's general type: only HTTP needs to know that it is Prometheus's. */
  @Binds
  MeterRegistry registry(PrometheusMeterRegistry prometheus);

  @Provides
  @Singleton
  static PrometheusMeterRegistry prometheus() {
    return MetricsRegistry.registry();
  }

  @Provides
  @Singleton
  static LoadAccount loadAccount() {
    return new LoadAccount(System::nanoTime);
  }

  @Provides
  @Singleton
  static AuthObserver observer(MeterRegistry registry) {
    return new AuthMeters(registry);
  }

  /** Provides the metrics of backups; empty if the node takes none. */
  @Provides
  @Singleton
  static Optional<BackupMeters> backups(
      Configuration configuration, MeterRegistry registry, InstantSource clock) {
    return configuration
        .value(BackupSettings.TO)
        .map(_ -> new BackupMeters(registry, configuration.value(BackupSettings.EVERY), clock));
  }

  /** Provides the observers of groups. In a cluster the metrics of the log are those of Ratis's. */
  @Provides
  @Singleton
  static GroupMeters groups(
      MeterRegistry registry,
      DiskLatency disk,
      EtcdMeters etcd,
      LoadAccount account,
      HeapGuard guard) {
    return new GroupMeters(
        registry,
        new WalMeters(registry, etcd.syncs(account.log().syncs(disk))),
        new WatchMeters(registry),
        etcd,
        () -> account.log().entries(guard));
  }

  @Provides
  @Singleton
  static NodeObserver node(
      MeterRegistry registry, EtcdMeters etcd, Group first, ReplicaHost host, ShardMonitor shards) {
    MeteredStore metered = new MeteredStore(first.store(), registry);
    etcd.bind(metered);
    HistoryMeters history = new HistoryMeters(registry, host);
    return new NodeObserver() {
      @Override
      public KeyValueStore metered(KeyValueStore store) {
        return metered.around(store);
      }

      @Override
      public void evicted(HistoryCompactor.Eviction eviction) {
        history.record(eviction);
      }

      @Override
      public void changed(BalancerAction.Kind kind) {
        shards.changed(kind);
      }
    };
  }
}
