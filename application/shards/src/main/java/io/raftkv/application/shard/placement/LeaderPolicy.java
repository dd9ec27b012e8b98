package io.raftkv.application.shard.placement;

import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.shard.placement.ClusterView.Node;
import io.raftkv.application.shard.placement.ReplicaAllocator.ReplicaMove;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which leaderships move, so that the nodes lead about equal loads and equal numbers of
 * groups. It only computes. For one thread.
 *
 * <p>Each transfer lowers the sum of the squares of all nodes' loads and numbers, even if each load
 * is {@linkplain LoadGain slightly wrong}. So the transfers end while the loads vary by no more
 * than that.
 *
 * <p>Leaderships move only between nodes with the same {@link LeaderPreference}. Each group hands
 * over to a preferred node by itself.
 */
public final class LeaderPolicy {
  /** The load, in keys a second, that weighs as much as leading one more group. */
  private static final double UNIT_LOAD = 100;

  /** The least gain of a transfer. An idle shard gains 1 at a node that leads two groups less. */
  private static final double GAIN_MIN = 0.5;

  private final AverageLoads loads = new AverageLoads(Duration.ofMinutes(1));

  /** The groups that a node leads, and their load in units. */
  private record Share(int groups, double load) {
    static final Share NONE = new Share(0, 0);

    Share plus(Share other) {
      return new Share(groups + other.groups, load + other.load);
    }
  }

  /**
   * Returns at most one leadership for each node to pass on. All nodes compute about the same
   * round, so they do not all choose one node. Each transfer is a gain whether or not the others
   * happen.
   */
  public List<ReplicaMove> next(ClusterView view, Predicate<Shard> mayMove, long nowNanos) {
    loads.add(view, nowNanos);
    Map<String, Share> present = new TreeMap<>();
    for (long id : loads.groups()) {
      String leader = view.group(id).leaderId();
      if (leader != null) {
        present.merge(leader, new Share(1, loads.of(id) / UNIT_LOAD), Share::plus);
      }
    }
    List<Shard> free =
        view.map().live().stream()
            .filter(
                shard -> view.isSettled(shard) && !view.isBusy(shard.id()) && mayMove.test(shard))
            .toList();
    List<Map.Entry<String, Share>> busiestFirst = new ArrayList<>(present.entrySet());
    busiestFirst.sort(
        Map.Entry.comparingByValue(Comparator.comparingDouble(led -> -led.groups - led.load)));
    Map<String, Share> withIncoming = new HashMap<>(present);
    List<ReplicaMove> round = new ArrayList<>();
    for (Map.Entry<String, Share> from : busiestFirst) {
      ReplicaMove move = bestMove(view, free, from.getKey(), from.getValue(), withIncoming);
      if (move != null) {
        round.add(move);
        withIncoming.merge(move.to().id(), new Share(1, loadOf(move.shard())), Share::plus);
      }
    }
    return round;
  }

  private double loadOf(Shard shard) {
    return loads.of(shard.id()) / UNIT_LOAD;
  }

  private @Nullable ReplicaMove bestMove(
      ClusterView view, List<Shard> free, String from, Share own, Map<String, Share> others) {
    Node leader = view.node(from);
    LeaderPreference preference =
        leader == null ? LeaderPreference.NEUTRAL : leader.leaderPreference();
    ReplicaMove best = null;
    double bestGain = GAIN_MIN;
    for (Shard shard : free) {
      if (!from.equals(view.group(shard.id()).leaderId())) {
        continue;
      }
      for (String id : shard.replicas().keySet()) {
        Node to = view.node(id);
        double gain = gain(loadOf(shard), own, others.getOrDefault(id, Share.NONE));
        if (to != null && to.isWell() && to.leaderPreference() == preference && gain > bestGain) {
          best = new ReplicaMove(shard, from, to);
          bestGain = gain;
        }
      }
    }
    return best;
  }

  /** Returns half of the least amount by which the transfer lowers the sum of the squares. */
  private static double gain(double load, Share from, Share to) {
    return from.groups - 1 - to.groups + LoadGain.of(load, from.load, to.load);
  }
}
