package io.raftkv.application.shard.placement;

import io.raftkv.application.shard.placement.BalancerAction.Kind;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Decides when replicas move: to replace lost ones first, and then to even out the nodes. It only
 * computes. For one thread.
 */
public final class RebalancePolicy {
  /** The time for which balancing leaves an operator's move alone. */
  static final Duration OPERATOR_COOLDOWN = Duration.ofHours(1);

  private final BalancerOptions options;
  private final Debouncer<String> silent = new Debouncer<>();
  private final Cooldowns<Long> movedByOthers = new Cooldowns<>(OPERATOR_COOLDOWN);
  private final Cooldowns<String> relieved = new Cooldowns<>(OPERATOR_COOLDOWN);
  private final Map<Long, Map<String, String>> planned = new HashMap<>();
  // A replica is dearer to move than a leadership, so its load must have lasted longer.
  private final AverageLoads loads = new AverageLoads(Duration.ofMinutes(5));
  private ShardMap seen = ShardMap.EMPTY;
  private long balancedNanos;

  public RebalancePolicy(BalancerOptions options, long nowNanos) {
    this.options = options;
    this.balancedNanos = nowNanos;
  }

  /**
   * Follows the shard map while another node plans. A new leader then gives each silent node its
   * full time.
   */
  public void standBy(ShardMap map, long nowNanos) {
    observe(map, nowNanos);
    silent.clear();
    loads.clear();
    balancedNanos = nowNanos;
  }

  /** Notes the moves that this object did not plan. */
  private void observe(ShardMap map, long now) {
    for (Shard shard : map.all()) {
      Shard before = seen.find(shard.id());
      if (before != null
          && !before.replicas().equals(shard.replicas())
          && !shard.replicas().equals(planned.remove(shard.id()))) {
        movedByOthers.begin(shard.id(), now);
        before.replicas().keySet().stream()
            .filter(node -> !shard.replicas().containsKey(node))
            .forEach(node -> relieved.begin(node, now));
      }
    }
    seen = map;
  }

  /** Returns the changes that are due. */
  public List<BalancerAction.Change> next(ClusterView view, long now) {
    observe(view.map(), now);
    loads.add(view, now);
    List<String> lost =
        silent.sustained(
            view.nodes().stream()
                .filter(node -> !node.answers() && options.lostAfter().isPositive())
                .map(ClusterView.Node::id)
                .toList(),
            options.lostAfter(),
            now);
    ReplicaAllocator allocator = new ReplicaAllocator(view, options.replicas(), loads::of);
    int free = options.movesAtOnce() - view.changing();
    List<BalancerAction.Change> changes = new ArrayList<>();
    for (Shard shard :
        view.map().all().stream().sorted(Comparator.comparing(one -> !one.isLive())).toList()) {
      // Without a quorum the shard map must go on naming the nodes that have the keys.
      if (changes.size() < free
          && shard.epoch() > 0
          && view.works(shard)
          && !view.isChanging(shard)) {
        Map<String, String> next = allocator.repaired(shard, lost::contains);
        if (!next.equals(shard.replicas())) {
          changes.add(
              setReplicas(
                  Kind.REPAIR, shard, next, "to have " + next.size() + " working replicas"));
        }
      }
    }
    if (changes.isEmpty()
        && free > 0
        && options.balancesApart().isPositive()
        && Duration.ofNanos(now - balancedNanos).compareTo(options.balancesApart()) >= 0) {
      balancedNanos = now;
      for (ReplicaAllocator.ReplicaMove move :
          allocator.balance(
              free,
              shard -> movedByOthers.isOver(shard.id(), now),
              node -> relieved.isOver(node, now))) {
        changes.add(
            setReplicas(
                Kind.BALANCE,
                move.shard(),
                move.command().replicas(),
                "to even out nodes and zones"));
      }
    }
    return changes;
  }

  private BalancerAction.Change setReplicas(
      Kind kind, Shard shard, Map<String, String> next, String purpose) {
    planned.put(shard.id(), next);
    return new BalancerAction.Change(
        kind,
        new ShardCommand.SetReplicas(shard.id(), next),
        "shard "
            + shard.id()
            + " moves from "
            + shard.replicas().keySet()
            + " to "
            + new TreeSet<>(next.keySet())
            + ", "
            + purpose);
  }
}
