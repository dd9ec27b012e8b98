package io.raftkv.application.shard;

import io.raftkv.application.api.Cluster.ChangeReply;
import io.raftkv.application.api.Shards.Reply;
import io.raftkv.application.visit.SurveyReply;
import io.raftkv.application.visit.VisitReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Writes into the table of shards what {@link ReplicaPlans} and {@link RangePlans} decide. The node
 * that leads the first group does that. For one thread.
 */
public final class ShardPlanner {
  /** A split is not worth a group if one side gets less than this percentage. */
  private static final int PERCENT_MIN = 5;

  private final ShardGroups groups;
  private final ShardRules rules;
  private final ShardTable table;
  private final LongSupplier nanoTime;
  private final BiConsumer<Kind, String> observer;
  private final ReplicaPlans replicas;
  private final RangePlans ranges;
  private final Queue<Long> unsplit = new ConcurrentLinkedQueue<>();
  private CompletableFuture<?> pending = CompletableFuture.allOf();

  /** A kind of change that the cluster makes by itself. */
  public enum Kind {
    /** A large or busy group is split. */
    SPLIT,
    /** A large or busy group could not be split. */
    SPLIT_FAILED,
    /** Two small neighbours merge. */
    MERGE,
    /** A replica is replaced, added or dropped. */
    REPAIR,
    /** A replica moves to even out nodes or zones. */
    BALANCE,
    /** A leadership passes to a node that leads fewer groups. */
    LEADER
  }

  /**
   * Creates a planner.
   *
   * @param nanoTime a monotonic clock in nanoseconds
   * @param observer takes each change with a line for the operator, on any thread
   */
  public ShardPlanner(
      ShardGroups groups,
      ShardRules rules,
      LongSupplier nanoTime,
      BiConsumer<Kind, String> observer) {
    this.groups = groups;
    this.rules = rules;
    this.table = new ShardTable(groups, rules);
    this.nanoTime = nanoTime;
    this.observer = observer;
    this.replicas = new ReplicaPlans(rules, nanoTime.getAsLong());
    this.ranges = new RangePlans(rules, nanoTime.getAsLong());
  }

  /** Begins the changes that are due. Does not block. */
  public void look() {
    if (!groups.first().readGate().hasCaughtUp() || !pending.isDone()) {
      return;
    }
    CompletableFuture<?> ended = pending;
    pending = CompletableFuture.allOf();
    var _ = ended.join(); // a fault reaches the caller's log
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
    Layout layout = groups.distant().survey().layout();
    List<Plan> plans = new ArrayList<>(replicas.next(layout, now));
    Plan ofRanges = plans.isEmpty() ? ranges.next(layout, now) : null;
    if (ofRanges != null) {
      plans.add(ofRanges);
    }
    pending =
        CompletableFuture.allOf(
            plans.stream().map(this::begin).toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<?> begin(Plan plan) {
    return switch (plan) {
      case Plan.Change(Kind kind, var step, String text) ->
          table
              .run(new Orders.Order(List.of(step), null))
              .thenAccept(
                  reply -> {
                    if (reply instanceof Reply.Begun) {
                      observer.accept(kind, text);
                    }
                  });
      case Plan.Halving halving ->
          groups
              .distant()
              .survey()
              .half(halving.id(), halving.byWrites(), orders().percentToSplit(halving.id()))
              .thenCompose(found -> split(halving, found));
    };
  }

  private CompletableFuture<Void> split(Plan.Halving plan, VisitReply found) {
    if (found instanceof SurveyReply.Half half && !isWorthIt(plan.id(), half.percent())) {
      failed(plan, "nearly all of that falls on one key, or on keys that must stay together");
      return CompletableFuture.allOf();
    }
    return table
        .run(orders().halve(plan.id(), found, true))
        .thenAccept(
            reply -> {
              if (reply instanceof Reply.Begun(long id)) {
                observer.accept(
                    Kind.SPLIT,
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

  private void failed(Plan.Halving plan, String why) {
    unsplit.add(plan.id());
    observer.accept(
        Kind.SPLIT_FAILED,
        "shard " + plan.id() + " is not split although " + plan.reason() + ": " + why);
  }

  /** The first group is on all nodes, so it gains even by giving nearly everything away. */
  private static boolean isWorthIt(long id, int percent) {
    return id == 0 ? percent > 0 : Math.min(percent, 100 - percent) >= PERCENT_MIN;
  }

  private Orders orders() {
    return new Orders(groups.distant().survey().layout(), rules, Borders.unbroken(groups));
  }
}
