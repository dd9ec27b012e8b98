package io.raftkv.bootstrap.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.application.shard.control.ReplicaReconciler;
import io.raftkv.application.shard.control.ShardBalancer;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.placement.BalancerAction;
import io.raftkv.application.shard.placement.BalancerOptions;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.ShardSettings;
import io.raftkv.bootstrap.metrics.ShardMeters;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.function.Supplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The periodic work on shards at a node of a cluster: collecting statistics, balancing, and
 * metrics. For one thread.
 */
@Singleton
final class ShardMaintenance {
  private static final Logger LOG = LogManager.getLogger(ShardBalancer.class);

  private final ReplicaHost groups;
  private final Shards shards;
  private final Supplier<ShardMeters> register;
  private final ShardBalancer balancer;
  private final ReplicaReconciler members;
  private volatile @Nullable ShardMeters meters; // a cluster without shards has no series of them

  @Inject
  ShardMaintenance(
      ReplicaHost groups,
      Shards shards,
      ShardedStores stores,
      BalancerOptions rules,
      GroupFactory factory,
      MeterRegistry registry,
      Configuration configuration) {
    this.groups = groups;
    this.shards = shards;
    this.register =
        () -> {
          ShardMeters created = new ShardMeters(registry, configuration.value(Settings.NODE_ID));
          created.bind(groups.shardClient(), stores.transactions());
          return created;
        };
    this.balancer = new ShardBalancer(groups, rules, System::nanoTime, this::changed);
    this.members =
        new ReplicaReconciler(
            groups,
            configuration.value(ShardSettings.BALANCE_LEADERS_EVERY),
            System::nanoTime,
            this::changed);
    groups
        .shardClient()
        .stats()
        .configure(configuration.value(ShardSettings.ZONE), factory.shardsMax());
  }

  /** Returns the tasks to run every second. None blocks. */
  List<Runnable> tasks() {
    return List.of(
        groups.shardClient().stats()::tick, members::reconcile, balancer::tick, this::measure);
  }

  private void changed(BalancerAction.Kind kind, String text) {
    meters().changed(kind);
    if (kind == BalancerAction.Kind.SPLIT_FAILED) {
      LOG.warn("{}", text);
    } else {
      LOG.info("{}", text);
    }
  }

  private synchronized ShardMeters meters() {
    if (meters == null) {
      meters = register.get();
    }
    return meters;
  }

  private void measure() {
    if (meters != null || !groups.map().all().isEmpty()) {
      long intents =
          intents(groups.first())
              + groups.shards().stream().mapToLong(ShardMaintenance::intents).sum();
      meters().show(shards.list(), intents);
    }
  }

  private static long intents(Group group) {
    return group.stateMachine().ownership().intents().open().size();
  }
}
