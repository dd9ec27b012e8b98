package io.raftkv.bootstrap.core;

import dagger.Lazy;
import dagger.Module;
import dagger.Provides;
import io.raftkv.application.access.StoreProvider;
import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.Snapshots;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.cluster.ClusterState;
import io.raftkv.application.cluster.GatedWatches;
import io.raftkv.application.cluster.WriteGate;
import io.raftkv.application.group.Group;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.ServerLog;
import io.raftkv.application.port.backup.StateExport;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.shard.ShardServer;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.application.shard.backup.MergedChangeLog;
import io.raftkv.application.shard.backup.ShardedSnapshots;
import io.raftkv.application.shard.control.ShardAdminService;
import io.raftkv.application.shard.control.ShardedCluster;
import io.raftkv.application.shard.host.ReplicaFiles;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.host.ReplicaPeers;
import io.raftkv.application.shard.rpc.ShardTransport;
import io.raftkv.application.shard.watch.RangeFeedServer;
import io.raftkv.application.shard.watch.ShardedWatches;
import io.raftkv.application.standby.SiteCheck;
import io.raftkv.application.watch.PermittedWatches;
import io.raftkv.application.watch.WatchReads;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.util.Optional;

/** The wiring of a node's groups, and of the store over all of them. */
@Module(
    includes = {AccessModule.class, BackupModule.class, StandbyModule.class, TaskModule.class},
    subcomponents = GroupComponent.class)
public interface CoreModule {
  @Provides
  @Singleton
  static WatchReads watchReads(NodeOptions options, Environment environment) {
    return new WatchReads(environment.scheduler().disk(), options.watchReadBytes());
  }

  /** Provides the first group, whose log the store's time must not fall behind. */
  @Provides
  @Singleton
  static Group first(GroupComponent.Factory groups, StoreClock clock) {
    Group first = groups.create(GroupSpec.FIRST).group();
    clock.startAfter(first::logMillis);
    return first;
  }

  @Provides
  static Replication replication(Group first) {
    return first.replication();
  }

  @Provides
  static ReadGate readGate(Group first) {
    return first.readGate();
  }

  @Provides
  @Singleton
  static ClusterState state(Group first, Lazy<Optional<SiteCheck>> otherSite) {
    return new ClusterState(first, () -> otherSite.get().map(SiteCheck::hold).orElse(null));
  }

  @Provides
  @Singleton
  static ReplicaHost host(
      Group first,
      ClusterState cluster,
      NodeOptions options,
      ReplicaFiles files,
      Provider<GroupComponent.Factory> groups,
      ReplicaPeers peers,
      ShardTransport transport,
      NodeThreads threads,
      ServerLog log) {
    return new ReplicaHost(
        first,
        cluster,
        options.host(),
        files,
        (id, members, shards) -> groups.get().create(new GroupSpec(id, members, shards)).group(),
        peers,
        transport,
        threads.host(),
        first.environment().scheduler()::nanoTime,
        log);
  }

  @Provides
  @Singleton
  static ShardServer shardServer(ReplicaHost host, NodeThreads threads) {
    return new ShardServer(host, new RangeFeedServer(host, threads.watching()));
  }

  @Provides
  @Singleton
  static ShardedStores router(ReplicaHost host) {
    return new ShardedStores(host);
  }

  @Provides
  static StoreProvider stores(
      NodeOptions options,
      Group first,
      ClusterState cluster,
      Lazy<ShardedStores> router,
      NodeObserver observer) {
    return new WriteGate(
        cluster, options.hasPeers() ? router.get() : first.store()::forCaller, observer::metered);
  }

  @Provides
  static PermittedWatches watches(
      NodeOptions options, Group first, ReplicaHost host, NodeThreads threads) {
    return new GatedWatches(
        options.hasPeers()
            ? new ShardedWatches(host, threads.watching(), options.fetchBytes())
            : first.watches(),
        host.cluster());
  }

  @Provides
  static Cluster members(Replication first, ReplicaHost host) {
    return new ShardedCluster(first.cluster(), host);
  }

  @Provides
  static Shards shards(ReplicaHost host, Optional<BalancingOptions> balancing, ServerLog log) {
    return balancing.isEmpty()
        ? Shards.ALONE
        : new ShardAdminService(
            host, balancing.get().rules(), text -> log.info(ShardAdminService.class, text));
  }

  @Provides
  @Singleton
  static Snapshots snapshots(ReplicaHost host, StateExport export) {
    return new ShardedSnapshots(host, export, host.parallel());
  }

  @Provides
  static ChangeLog changes(ReplicaHost host) {
    return new MergedChangeLog(host);
  }
}
