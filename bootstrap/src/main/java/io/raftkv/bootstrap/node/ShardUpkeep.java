package io.raftkv.bootstrap.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.api.Shards;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.ShardMembers;
import io.raftkv.application.shard.ShardPlanner;
import io.raftkv.application.shard.ShardRules;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.ShardSettings;
import io.raftkv.bootstrap.metrics.ShardMeters;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.List;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** The survey, the planning and the metrics of shards on a node of a cluster. For one thread. */
@Singleton
final class ShardUpkeep {
  private static final Logger LOG = LogManager.getLogger(ShardPlanner.class);

  private final ShardHost groups;
  private final Shards shards;
  private final ShardMeters meters;
  private final ShardPlanner planner;
  private final ShardMembers members;

  @Inject
  ShardUpkeep(
      ShardHost groups,
      Shards shards,
      ShardedStores stores,
      ShardRules rules,
      MeterRegistry registry,
      Configuration configuration) {
    this.groups = groups;
    this.shards = shards;
    this.meters = new ShardMeters(registry, configuration.value(Settings.NODE_ID));
    this.planner = new ShardPlanner(groups, rules, System::nanoTime, this::changed);
    this.members =
        new ShardMembers(
            groups,
            configuration.value(ShardSettings.BALANCE_LEADERS_EVERY),
            System::nanoTime,
            this::changed);
    meters.bind(groups.distant(), stores.transactions());
    groups.distant().survey().configure(configuration.value(ShardSettings.ZONE), rules.splits());
  }

  /** Returns the tasks to run every second. None blocks. */
  List<Runnable> tasks() {
    return List.of(groups.distant().survey()::look, members::look, planner::look, this::measure);
  }

  private void changed(ShardPlanner.Kind kind, String text) {
    meters.changed(kind);
    if (kind == ShardPlanner.Kind.SPLIT_FAILED) {
      LOG.warn("{}", text);
    } else {
      LOG.info("{}", text);
    }
  }

  private void measure() {
    meters.show(
        groups.map().all().isEmpty() ? List.of() : shards.list(),
        claims(groups.first()) + groups.shards().stream().mapToLong(ShardUpkeep::claims).sum());
  }

  private static long claims(Group group) {
    return group.stateMachine().territory().claims().open().size();
  }
}
