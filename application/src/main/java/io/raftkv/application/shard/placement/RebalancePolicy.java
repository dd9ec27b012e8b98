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
  static final Duration RESPECT = Duration.ofHours(1);

  private final BalancerOptions rules;
  private final Debouncer<String> silent = new Debouncer<>();
  private final Cooldowns<Long> movedByOthers = new Cooldowns<>(RESPECT);
  private final Cooldowns<String> relieved = new Cooldowns<>(RESPECT);
  private final Map<Long, Map<String, String>> planned = new HashMap<>();
  private ShardMap seen = ShardMap.EMPTY;
  private long balancedNanos;

  public RebalancePolicy(BalancerOptions rules, long nowNanos) {
    this.rules = rules;
    this.balancedNanos = nowNanos;
  }

  /**
   * Follows the shard map while another node plans. A new leader then gives each silent node its
   * full time.
   */
  public void standBy(ShardMap map, long nowNanos) {
    observe(map, nowNanos);
    silent.clear();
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
  public List<BalancerAction.Change> next(ClusterView layout, long now) {
    observe(layout.map(), now);
    List<String> lost =
        silent.lasting(
            layout.nodes().stream()
                .filter(node -> !node.answers() && rules.lostAfter().isPositive())
                .map(ClusterView.Node::id)
                .toList(),
            rules.lostAfter(),
            now);
    ReplicaAllocator placement = new ReplicaAllocator(layout, rules.replicas());
    int free = rules.movesAtOnce() - layout.changing();
    List<BalancerAction.Change> changes = new ArrayList<>();
    for (Shard shard :
        layout.map().all().stream().sorted(Comparator.comparing(one -> !one.isLive())).toList()) {
      // Without a quorum the shard map must go on naming the nodes that have the keys.
      if (changes.size() < free
          && shard.epoch() > 0
          && layout.works(shard)
          && !layout.isChanging(shard)) {
        Map<String, String> next = placement.repaired(shard, lost::contains);
        if (!next.equals(shard.replicas())) {
          changes.add(
              place(Kind.REPAIR, shard, next, "to have " + rules.replicas() + " working replicas"));
        }
      }
    }
    if (changes.isEmpty()
        && free > 0
        && rules.balancesApart().isPositive()
        && Duration.ofNanos(now - balancedNanos).compareTo(rules.balancesApart()) >= 0) {
      balancedNanos = now;
      for (ReplicaAllocator.ReplicaMove shift :
          placement.balance(
              free,
              shard -> movedByOthers.isOver(shard.id(), now),
              node -> relieved.isOver(node, now))) {
        changes.add(
            place(
                Kind.BALANCE,
                shift.shard(),
                shift.step().replicas(),
                "to even out nodes and zones"));
      }
    }
    return changes;
  }

  private BalancerAction.Change place(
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
