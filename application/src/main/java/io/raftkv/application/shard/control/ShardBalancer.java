package io.raftkv.application.shard.control;

import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Shards.Reply;
import io.raftkv.application.shard.placement.AdminPlanner;
import io.raftkv.application.shard.placement.BalancerAction;
import io.raftkv.application.shard.placement.BalancerOptions;
import io.raftkv.application.shard.placement.ClusterView;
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
import java.util.function.LongSupplier;

/**
 * The loop that balances shards: it writes into the shard map what {@link RebalancePolicy} and
 * {@link SplitMergePolicy} decide. The node that leads the first group does that. For one thread.
 */
public final class ShardBalancer {
  /** A split is not worth a group if one side gets less than this percentage. */
  private static final int PERCENT_MIN = 5;

  private final LocalReplicas groups;
  private final BalancerOptions rules;
  private final ShardAdminService table;
  private final LongSupplier nanoTime;
  private final BiConsumer<BalancerAction.Kind, String> observer;
  private final RebalancePolicy replicas;
  private final SplitMergePolicy ranges;
  private final Queue<Long> unsplit = new ConcurrentLinkedQueue<>();
  private CompletableFuture<?> pending = CompletableFuture.allOf();

  /**
   * Creates a balancer.
   *
   * @param nanoTime a monotonic clock in nanoseconds
   * @param observer takes each change with a line for the operator, on any thread
   */
  public ShardBalancer(
      LocalReplicas groups,
      BalancerOptions rules,
      LongSupplier nanoTime,
      BiConsumer<BalancerAction.Kind, String> observer) {
    this.groups = groups;
    this.rules = rules;
    this.table = new ShardAdminService(groups, rules);
    this.nanoTime = nanoTime;
    this.observer = observer;
    this.replicas = new RebalancePolicy(rules, nanoTime.getAsLong());
    this.ranges = new SplitMergePolicy(rules, nanoTime.getAsLong());
  }

  /** Begins the changes that are due. Does not block. */
  public void look() {
    if (!groups.first().readGate().hasCaughtUp() || !pending.isDone()) {
      return;
    }
    CompletableFuture<?> ended = pending;
    pending = CompletableFuture.allOf();
    var _ = ended.join(); // an error reaches the caller's log
    long now = nanoTime.getAsLong();
    if (!groups.first().replication().cluster().leadership().isLeader()
        || (groups.map().all().isEmpty() && !rules.splits())) {
      replicas.standBy(groups.map(), now);
      ranges.standBy();
      return;
    }
    while (!unsplit.isEmpty()) {
      ranges.couldNotSplit(unsplit.remove(), now);
    }
    ClusterView layout = groups.distant().survey().layout();
    List<BalancerAction> plans = new ArrayList<>(replicas.next(layout, now));
    BalancerAction ofRanges = plans.isEmpty() ? ranges.next(layout, now) : null;
    if (ofRanges != null) {
      plans.add(ofRanges);
    }
    pending =
        CompletableFuture.allOf(
            plans.stream().map(this::begin).toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<?> begin(BalancerAction plan) {
    return switch (plan) {
      case BalancerAction.Change(BalancerAction.Kind kind, var step, String text) ->
          table
              .run(new AdminPlanner.AdminPlan(List.of(step), null))
              .thenAccept(
                  reply -> {
                    if (reply instanceof Reply.Begun) {
                      observer.accept(kind, text);
                    }
                  });
      case BalancerAction.SplitInHalf halving ->
          groups
              .distant()
              .survey()
              .half(halving.id(), halving.byWrites(), orders().percentToSplit(halving.id()))
              .thenCompose(found -> split(halving, found));
    };
  }

  private CompletableFuture<Void> split(BalancerAction.SplitInHalf plan, ShardResponse found) {
    if (found instanceof StatsResponse.SplitPoint half && !isWorthIt(plan.id(), half.percent())) {
      failed(plan, "nearly all of that falls on one key, or on keys that must stay together");
      return CompletableFuture.allOf();
    }
    return table
        .run(orders().halve(plan.id(), found, true))
        .thenAccept(
            reply -> {
              if (reply instanceof Reply.Begun(long id)) {
                observer.accept(
                    BalancerAction.Kind.SPLIT,
                    "shard "
                        + plan.id()
                        + " gives keys to the new shard "
                        + id
                        + ": "
                        + plan.reason());
              } else if (reply instanceof Reply.Failed(ChangeReply.Refused(_, String why))) {
                failed(plan, why);
              }
            });
  }

  private void failed(BalancerAction.SplitInHalf plan, String why) {
    unsplit.add(plan.id());
    observer.accept(
        BalancerAction.Kind.SPLIT_FAILED,
        "shard " + plan.id() + " is not split although " + plan.reason() + ": " + why);
  }

  /** The first group is on all nodes, so it gains even by giving nearly everything away. */
  private static boolean isWorthIt(long id, int percent) {
    return id == 0 ? percent > 0 : Math.min(percent, 100 - percent) >= PERCENT_MIN;
  }

  private AdminPlanner orders() {
    return new AdminPlanner(
        groups.distant().survey().layout(), rules, SplitKeyFinder.unbroken(groups));
  }
}
