package io.raftkv.bootstrap.node;

import dagger.Lazy;
import dagger.Module;
import dagger.Provides;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.member.TemporarySnapshots;
import io.raftkv.application.access.Stores;
import io.raftkv.application.api.Cluster;
import io.raftkv.application.api.Shards;
import io.raftkv.application.api.Snapshots;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.ShardMover;
import io.raftkv.application.shard.ShardRules;
import io.raftkv.application.shard.ShardTable;
import io.raftkv.application.shard.ShardedCluster;
import io.raftkv.application.shard.ShardedSnapshots;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.application.shard.ShardedWatches;
import io.raftkv.application.watch.PermittedWatches;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.HeapShares;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.ShardSettings;
import jakarta.inject.Singleton;
import java.time.Duration;
import org.apache.logging.log4j.LogManager;

/** The store over all groups, as clients see it. A server without peers has one group. */
@Module
final class ShardModule {
  /** The time for nodes to open a new group, which takes them some tenths of a second. */
  private static final Duration SETTLING = Duration.ofSeconds(2);

  private ShardModule() {}

  @Provides
  @Singleton
  static ShardMover mover(ShardHost groups) {
    return new ShardMover(groups, SETTLING, LogManager.getLogger(ShardMover.class)::info);
  }

  @Provides
  @Singleton
  static ShardRules rules(Configuration configuration) {
    return new ShardRules(
        configuration.value(ShardSettings.REPLICAS).intValue(),
        configuration.value(ShardSettings.MOVES_AT_ONCE).intValue(),
        configuration.value(ShardSettings.REPLACE_AFTER),
        configuration.value(ShardSettings.BALANCE_EVERY),
        configuration.value(ShardSettings.SPLIT_BYTES),
        configuration.value(ShardSettings.SPLIT_LOAD),
        configuration.value(ShardSettings.MERGE_AFTER));
  }

  @Provides
  static Cluster cluster(Group first, Lazy<ShardHost> groups) {
    return new ShardedCluster(first.replication().cluster(), groups::get);
  }

  @Provides
  @Singleton
  static ShardedStores shardedStores(ShardHost groups) {
    return new ShardedStores(groups);
  }

  @Provides
  static Shards shards(ShardHost groups, ShardRules rules, Configuration configuration) {
    return configuration.value(Settings.RAFT_ENABLED)
        ? new ShardTable(groups, rules, LogManager.getLogger(ShardTable.class)::info)
        : Shards.ALONE;
  }

  @Provides
  static Stores stores(ShardHost groups, ShardedStores sharded, Configuration configuration) {
    return configuration.value(Settings.RAFT_ENABLED) ? sharded : groups.first().store()::forCaller;
  }

  @Provides
  static PermittedWatches watches(
      ShardHost groups, GroupFactory factory, Configuration configuration, HeapShares heap) {
    return configuration.value(Settings.RAFT_ENABLED)
        ? new ShardedWatches(groups, factory.watching(), heap.answerBytes() / 2)
        : groups.first().watches();
  }

  @Provides
  @Singleton
  static Snapshots snapshots(ShardHost groups, DataKeys keys, Configuration configuration) {
    return new ShardedSnapshots(
        groups, new TemporarySnapshots(configuration.value(Settings.DATA_DIR), keys));
  }
}
