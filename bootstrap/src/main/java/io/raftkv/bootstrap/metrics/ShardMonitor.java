package io.raftkv.bootstrap.metrics;

import dagger.Lazy;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.placement.BalancerAction;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link ShardMeters} up to date. A cluster without shards has no such series. */
@Singleton
public final class ShardMonitor {
  private final ReplicaHost groups;
  private final Shards shards;
  private final Supplier<ShardMeters> register;
  private volatile @Nullable ShardMeters meters;

  @Inject
  ShardMonitor(
      ReplicaHost groups,
      Shards shards,
      Lazy<ShardedStores> stores,
      MeterRegistry registry,
      Configuration configuration) {
    this.groups = groups;
    this.shards = shards;
    this.register =
        () -> {
          ShardMeters created = new ShardMeters(registry, configuration.value(Settings.NODE_ID));
          created.bind(groups.shardClient(), stores.get().transactions());
          created.bindMissing(this::listIfKnown);
          return created;
        };
  }

  /** Counts a change. Thread-safe. */
  public void changed(BalancerAction.Kind kind) {
    meters().changed(kind);
  }

  private synchronized ShardMeters meters() {
    if (meters == null) {
      meters = register.get();
    }
    return meters;
  }

  /** Measures the shards. For one thread; does not block. */
  public void tick() {
    if (meters != null || !groups.map().all().isEmpty()) {
      meters()
          .show(shards.recentList(), groups.all().stream().mapToLong(ShardMonitor::intents).sum());
    }
  }

  /** Returns no group while the log is replayed and has no shard: that may be long ago. */
  private List<Shards.View> listIfKnown() {
    boolean hasCaughtUp = groups.cluster().readGate().hasCaughtUp();
    List<Shards.View> all = shards.recentList();
    return hasCaughtUp || all.size() > 1 ? all : List.of();
  }

  private static long intents(Group group) {
    return group.stateMachine().ownership().intents().open().size();
  }
}
