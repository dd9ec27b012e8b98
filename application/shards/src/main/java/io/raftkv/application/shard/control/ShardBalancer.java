package io.raftkv.application.shard.control;

import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Shards.Reply;
import io.raftkv.application.shard.placement.AdminPlanner;
import io.raftkv.application.shard.placement.BalancerAction;
import io.raftkv.application.shard.placement.BalancerOptions;
import io.raftkv.application.shard.placement.ClusterView;
import io.raftkv.application.shard.placement.EndedShardPolicy;
import io.raftkv.application.shard.placement.RebalancePolicy;
import io.raftkv.application.shard.placement.SplitMergePolicy;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.SplitKeyFinder;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.rpc.StatsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;

/**
 * The loop that balances shards: it writes into the shard map what {@link RebalancePolicy} and
 * {@link SplitMergePolicy} decide. The node that leads the first group does that. For one thread.
 */
public final class ShardBalancer {
  /** A split is not worth a group if one side gets less than this percentage. */
  private static final int PERCENT_MIN = 5;

  private final LocalReplicas groups;
  private final BalancerOptions options;
  private final ShardAdminService admin;

  private final BiConsumer<BalancerAction.Kind, String> observer;
  private final RebalancePolicy replicas;
  private final SplitMergePolicy ranges;
  private final EndedShardPolicy ended = new EndedShardPolicy();
  private final Queue<Long> unsplit = new ConcurrentLinkedQueue<>();
  private CompletableFuture<?> pending = CompletableFuture.allOf();

  /**
   * Creates a balancer.
   *
   * @param observer takes each change with a line for the operator, on any thread
   */
  public ShardBalancer(
      LocalReplicas groups,
      BalancerOptions options,
      BiConsumer<BalancerAction.Kind, String> observer) {
    this.groups = groups;
    this.options = options;
    this.admin = new ShardAdminService(groups, options);

    this.observer = observer;
    this.replicas = new RebalancePolicy(options, groups.nanoTime());
    this.ranges = new SplitMergePolicy(options, groups.nanoTime());
  }

  /** Begins the changes that are due. Does not block. */
  public void tick() {
    if (!groups.cluster().readGate().hasCaughtUp() || !pending.isDone()) {
      return;
    }
    CompletableFuture<?> done = pending;
    pending = CompletableFuture.allOf();
    var _ = done.join(); // an error reaches the caller's log
    long now = groups.nanoTime();
    if (!groups.cluster().leadership().isLeader()
        || (groups.map().all().isEmpty() && !options.splits())) {
      replicas.standBy(groups.map(), now);
      ranges.standBy();
      ended.standBy();
      return;
    }
    while (!unsplit.isEmpty()) {
      ranges.couldNotSplit(unsplit.remove(), now);
    }
    ClusterView view = groups.shardClient().stats().clusterView();
    List<BalancerAction> actions = new ArrayList<>(replicas.next(view, now));
    BalancerAction ofRanges = actions.isEmpty() ? ranges.next(view, now) : null;
    if (ofRanges != null) {
      actions.add(ofRanges);
    }
    ended.next(view, groups.cluster().reachedMillis(), now).ifPresent(actions::add);
    pending =
        CompletableFuture.allOf(
            actions.stream().map(this::begin).toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<?> begin(BalancerAction action) {
    return switch (action) {
      case BalancerAction.Change(BalancerAction.Kind kind, var command, String text) ->
          admin
              .run(new AdminPlanner.AdminPlan(List.of(command), null))
              .thenAccept(
                  reply -> {
                    if (reply instanceof Reply.Begun) {
                      observer.accept(kind, text);
                    }
                  });
      case BalancerAction.SplitInHalf split ->
          groups
              .shardClient()
              .stats()
              .findSplitPoint(split.id(), split.byWrites(), planner().percentToSplit(split.id()))
              .thenCompose(found -> split(split, found));
    };
  }

  private CompletableFuture<Void> split(BalancerAction.SplitInHalf action, ShardResponse found) {
    if (found instanceof StatsResponse.SplitPoint point
        && !isWorthIt(action.id(), point.percent())) {
      failed(action, "nearly all of that falls on one key, or on keys that must stay together");
      return CompletableFuture.allOf();
    }
    return admin
        .run(planner().splitInHalf(action.id(), found, true))
        .thenAccept(
            reply -> {
              if (reply instanceof Reply.Begun(long id)) {
                observer.accept(
                    BalancerAction.Kind.SPLIT,
                    "shard "
                        + action.id()
                        + " gives keys to the new shard "
                        + id
                        + ": "
                        + action.reason());
              } else if (reply instanceof Reply.Failed(ChangeReply.Refused(_, String why))) {
                failed(action, why);
              }
            });
  }

  private void failed(BalancerAction.SplitInHalf action, String why) {
    unsplit.add(action.id());
    observer.accept(
        BalancerAction.Kind.SPLIT_FAILED,
        "shard " + action.id() + " is not split although " + action.reason() + ": " + why);
  }

  /** The first group is on all nodes, so it gains even by giving nearly everything away. */
  private static boolean isWorthIt(long id, int percent) {
    return id == 0 ? percent > 0 : Math.min(percent, 100 - percent) >= PERCENT_MIN;
  }

  private AdminPlanner planner() {
    return new AdminPlanner(
        groups.shardClient().stats().clusterView(), options, SplitKeyFinder.noSplitRanges(groups));
  }
}
