package io.raftkv.application.shard.control;

import io.raftkv.application.node.PeriodicTask;
import io.raftkv.application.node.TaskRunner;
import io.raftkv.application.node.TaskThread;
import io.raftkv.application.port.ServerLog;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.placement.BalancerAction;
import io.raftkv.application.shard.placement.BalancerOptions;
import io.raftkv.application.shard.routing.AuthStatePropagator;
import io.raftkv.application.shard.routing.LeaseCopies;
import io.raftkv.application.shard.routing.ShardStatsCollector;
import io.raftkv.application.shard.transfer.RangeTransferWorker;
import io.raftkv.application.shard.txn.IntentResolver;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The periodic work on shards at a node of a cluster.
 *
 * @param leadersEvery the time between two leaderships that this node gives away; 0 for none
 * @param changes takes each change that this node begins by itself, on any thread
 */
public record ShardMaintenance(
    BalancerOptions options,
    Duration leadersEvery,
    Consumer<BalancerAction.Kind> changes,
    ServerLog log) {
  /** The period of statistics, and of the decisions that follow from them. */
  public static final Duration PLANNING = Duration.ofSeconds(1);

  private static final Duration PERIOD = Duration.ofMillis(200);

  /** The time for nodes to open a new group, which takes them some tenths of a second. */
  private static final Duration SETTLING = Duration.ofSeconds(2);

  /** Returns the tasks of a node that serves. */
  public List<PeriodicTask> tasks(ReplicaHost host, TaskRunner runner) {
    ShardStatsCollector stats = host.shardClient().stats();
    stats.searchOn(runner.executor(TaskThread.HALVING));
    var worker =
        new RangeTransferWorker(host, SETTLING, text -> log.info(RangeTransferWorker.class, text));
    var members = new ReplicaReconciler(host, leadersEvery, this::changed);
    var balancer = new ShardBalancer(host, options, this::changed);
    BooleanSupplier noShards = host::hasNoShards;
    TaskThread ticks = TaskThread.TICKS;
    return List.of(
        new PeriodicTask(PERIOD, TaskThread.SHARDS, host::reconcile, noShards),
        new PeriodicTask(
            PERIOD, TaskThread.MOVES, () -> worker.start(runner::startTransfer), noShards),
        new PeriodicTask(PERIOD, ticks, new LeaseCopies(host)::endOrphans, noShards),
        new PeriodicTask(
            PERIOD, ticks, new AuthStatePropagator(host)::reconcileLedGroups, noShards),
        new PeriodicTask(PERIOD, ticks, new IntentResolver(host, host::nanoTime)::tick, noShards),
        new PeriodicTask(PERIOD, TaskThread.PLANNING, stats::limitWrites, noShards),
        new PeriodicTask(PLANNING, TaskThread.PLANNING, stats::tick),
        new PeriodicTask(PLANNING, TaskThread.PLANNING, members::reconcile),
        new PeriodicTask(PLANNING, TaskThread.PLANNING, balancer::tick));
  }

  private void changed(BalancerAction.Kind kind, String text) {
    changes.accept(kind);
    if (kind == BalancerAction.Kind.SPLIT_FAILED) {
      log.warn(ShardBalancer.class, text);
    } else {
      log.info(ShardBalancer.class, text);
    }
  }
}
