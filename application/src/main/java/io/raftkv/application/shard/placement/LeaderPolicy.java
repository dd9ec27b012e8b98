package io.raftkv.application.shard.placement;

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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which leaderships move, so that the nodes lead about equal loads and equal numbers of
 * groups. It only computes. For one thread.
 *
 * <p>Each transfer lowers the sum of the squares of all nodes' loads and numbers, even if each load
 * is wrong by {@link #TOLERANCE}. So the transfers end while the loads vary by no more than that.
 */
public final class LeaderPolicy {
  /** The load, in keys a second, that weighs as much as leading one more group. */
  private static final double UNIT_LOAD = 100;

  private static final double TOLERANCE = 0.1;

  /** The least gain of a transfer. An idle shard gains 1 at a node that leads two groups less. */
  private static final double GAIN_MIN = 0.5;

  /** The time over which loads are averaged. */
  private static final Duration SMOOTHING = Duration.ofMinutes(1);

  private Map<Long, Double> loads = Map.of(); // by group, in units
  private long measuredNanos;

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
    measure(view, nowNanos);
    Map<String, Share> present = new TreeMap<>();
    loads.forEach(
        (id, load) -> {
          String leader = view.group(id).leaderId();
          if (leader != null) {
            present.merge(leader, new Share(1, load), Share::plus);
          }
        });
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

  private void measure(ClusterView view, long nowNanos) {
    double weight = 1 - Math.exp((double) (measuredNanos - nowNanos) / SMOOTHING.toNanos());
    Map<Long, Double> next = new TreeMap<>();
    for (long id :
        Stream.concat(Stream.of(0L), view.map().live().stream().map(Shard::id)).toList()) {
      double now = view.group(id).load() / UNIT_LOAD;
      Double before = loads.get(id);
      next.put(id, before == null ? now : before + weight * (now - before));
    }
    loads = next;
    measuredNanos = nowNanos;
  }

  private double loadOf(Shard shard) {
    return loads.getOrDefault(shard.id(), 0.0);
  }

  private @Nullable ReplicaMove bestMove(
      ClusterView view, List<Shard> free, String from, Share own, Map<String, Share> others) {
    ReplicaMove best = null;
    double bestGain = GAIN_MIN;
    for (Shard shard : free) {
      if (!from.equals(view.group(shard.id()).leaderId())) {
        continue;
      }
      for (String id : shard.replicas().keySet()) {
        Node to = view.node(id);
        double gain = gain(loadOf(shard), own, others.getOrDefault(id, Share.NONE));
        if (to != null && to.isWell() && gain > bestGain) {
          best = new ReplicaMove(shard, from, to);
          bestGain = gain;
        }
      }
    }
    return best;
  }

  /** Returns half of the least amount by which the transfer lowers the sum of the squares. */
  private static double gain(double load, Share from, Share to) {
    double byLoad = load * ((1 - TOLERANCE) * (from.load - load) - (1 + TOLERANCE) * to.load);
    return from.groups - 1 - to.groups + byLoad - TOLERANCE * Math.abs(byLoad);
  }
}
