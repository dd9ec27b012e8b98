package io.raftkv.application.shard.placement;

import io.raftkv.application.shard.placement.ClusterView.Node;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongToDoubleFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the nodes for the replicas of shards. The replicas of a shard go to different zones
 * first. Then the nodes get about equal numbers of shards, equal memory and equal load.
 *
 * <p>An object counts its own choices, so that several in a row do not all go to one node. It has
 * no clock and changes nothing else. For one thread.
 */
public final class ReplicaAllocator {
  /** The part of a node's quota that replicas and merges may fill. */
  private static final double FULL = 0.9;

  /**
   * Memory counts in average shards, but at least in this unit: small differences are no reason to
   * move.
   */
  private static final long UNIT_BYTES_MIN = 4 << 20;

  /** The least unit of load likewise, in keys a second. */
  private static final double UNIT_LOAD_MIN = 500;

  /** The least gain of a move. It keeps replicas from going back and forth as sizes change. */
  private static final double GAIN_MIN = 0.5;

  private final ClusterView view;
  private final List<Node> nodes;
  private final int replicas;
  private final double unitBytes;
  private final LongToDoubleFunction shardLoads;
  private final double unitLoad;
  private final Map<String, Double> loads = new HashMap<>(); // in units
  private final Map<String, Integer> counts = new HashMap<>();
  private final Map<String, Long> bytes = new HashMap<>();
  private final Map<String, Integer> ended = new HashMap<>();
  private final Set<Long> moved = new HashSet<>();

  /** The memory of a replica, and its load in units. */
  private record Demand(long bytes, double load) {
    static final Demand NONE = new Demand(0, 0);
  }

  /** A replica that is to leave one node for another. */
  public record ReplicaMove(Shard shard, String from, Node to) {
    ShardCommand.SetReplicas command() {
      Map<String, String> next = new TreeMap<>(shard.replicas());
      next.remove(from);
      next.put(to.id(), to.address());
      return new ShardCommand.SetReplicas(shard.id(), next);
    }
  }

  /**
   * Starts from the nodes that the shard map names, and ignores load.
   *
   * @param replicas the number of nodes that are to have a shard, if there are so many
   */
  public ReplicaAllocator(ClusterView view, int replicas) {
    this(view, replicas, _ -> 0);
  }

  /** Creates an allocator that also weighs the load of each shard, in keys a second by its id. */
  ReplicaAllocator(ClusterView view, int replicas, LongToDoubleFunction shardLoads) {
    this.shardLoads = shardLoads;
    this.view = view;
    this.nodes = view.nodes();
    this.replicas = replicas;
    List<Shard> live = view.map().live();
    unitLoad =
        Math.max(
            UNIT_LOAD_MIN,
            live.stream().mapToLong(Shard::id).mapToDouble(shardLoads).average().orElse(0));
    live.forEach(shard -> shard.replicas().keySet().forEach(node -> count(node, 1, demand(shard))));
    view.map().all().stream()
        .filter(shard -> !shard.isLive())
        .flatMap(shard -> shard.replicas().keySet().stream())
        .forEach(node -> ended.merge(node, 1, Integer::sum));
    unitBytes =
        Math.max((double) UNIT_BYTES_MIN, live.stream().mapToLong(this::size).average().orElse(0));
  }

  private long size(Shard shard) {
    return view.group(shard.id()).bytes();
  }

  private Demand demand(Shard shard) {
    return new Demand(size(shard), shardLoads.applyAsDouble(shard.id()) / unitLoad);
  }

  private double loadOf(String node) {
    return loads.getOrDefault(node, 0.0);
  }

  private void count(String node, int sign, Demand demand) {
    counts.merge(node, sign, Integer::sum);
    bytes.merge(node, sign * demand.bytes, Long::sum);
    loads.merge(node, sign * demand.load, Double::sum);
  }

  /** Returns the number of shards with keys that the node is to have. */
  public int shardsOf(String node) {
    return counts.getOrDefault(node, 0);
  }

  /** Returns the memory of the node's shards and of the first group. */
  public long bytesOf(String node) {
    return view.group(0).bytes() + bytes.getOrDefault(node, 0L);
  }

  /** Returns whether the node can open one more replica of this size. */
  boolean takes(Node node, long size) {
    return shardsOf(node.id()) + ended.getOrDefault(node.id(), 0) < node.replicasMax()
        && fits(node, size);
  }

  /** Returns whether the node has room for so many more bytes. */
  private boolean fits(Node node, long more) {
    return more == 0 || (double) (bytesOf(node.id()) + more) <= FULL * node.quotaBytes();
  }

  /**
   * Returns a node that has no room for the merge; null if all have. A node of both groups needs
   * room too, as it has the keys twice for a while.
   */
  @Nullable Node tooFullToMerge(Shard shard, long into) {
    long coming =
        size(shard)
            + view.map().live().stream()
                .filter(other -> other.stage() == Shard.Stage.RETURNING && other.partner() == into)
                .mapToLong(this::size)
                .sum();
    Shard target = view.map().find(into);
    return nodes.stream()
        .filter(node -> target == null || target.replicas().containsKey(node.id()))
        .filter(node -> !fits(node, coming))
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns how much a shard of this size adds to the sum of the squares of all counts and sizes.
   */
  private double cost(String node, long size) {
    return shardsOf(node) + (size / unitBytes) * (bytesOf(node) / unitBytes);
  }

  private double costWithLoad(String node, Demand demand) {
    return cost(node, demand.bytes) + demand.load * loadOf(node);
  }

  /** Returns how many of the other nodes are in the node's zone. */
  private int sameZoneCount(String id, Collection<String> others) {
    Node node = view.node(id);
    return node != null
        ? Collections.frequency(
            zonesOf(others.stream().filter(other -> !other.equals(id)).toList()), node.zone())
        : 0;
  }

  private Comparator<String> bestFirst(Collection<String> others, Demand demand) {
    return Comparator.comparingInt((String id) -> sameZoneCount(id, others))
        .thenComparingDouble(id -> costWithLoad(id, demand));
  }

  private @Nullable Node best(Collection<String> others, Demand demand, Predicate<Node> may) {
    Node best = null;
    int leastRank = Integer.MAX_VALUE;
    double leastCost = 0;
    List<String> zones = zonesOf(others);
    for (Node node : nodes) {
      int rank = Collections.frequency(zones, node.zone()) + (node.isWell() ? 0 : nodes.size());
      if ((rank < leastRank || (rank == leastRank && costWithLoad(node.id(), demand) < leastCost))
          && node.answers()
          && !others.contains(node.id())
          && takes(node, demand.bytes)
          && may.test(node)) {
        best = node;
        leastRank = rank;
        leastCost = costWithLoad(node.id(), demand);
      }
    }
    return best;
  }

  private List<String> zonesOf(Collection<String> ids) {
    List<String> zones = new ArrayList<>();
    for (String id : ids) {
      Node node = view.node(id);
      if (node != null && !node.zone().isEmpty()) {
        zones.add(node.zone());
      }
    }
    return zones;
  }

  /**
   * Returns the nodes for a new shard, as addresses by name; none if less than a quorum answers and
   * has room.
   */
  Map<String, String> ofNew(long size) {
    Demand demand = new Demand(size, 0);
    Map<String, String> chosen = new TreeMap<>();
    while (chosen.size() < replicas) {
      Node node = best(chosen.keySet(), demand, _ -> true);
      if (node == null) {
        break;
      }
      chosen.put(node.id(), node.address());
      count(node.id(), 1, demand);
    }
    return 2 * chosen.size() > Math.min(replicas, nodes.size()) ? chosen : Map.of();
  }

  /**
   * Returns the shard's nodes after one step of repair. They are the same as now if all is well, or
   * if nothing can be done.
   *
   * @param isLost whether a node has been silent for so long that others must take its place
   */
  Map<String, String> repaired(Shard shard, Predicate<String> isLost) {
    Map<String, String> next = new TreeMap<>();
    for (String id : shard.replicas().keySet()) {
      Node node = view.node(id);
      if (node != null) {
        next.put(id, node.address());
      }
    }
    List<String> sound = next.keySet().stream().filter(isLost.negate()).toList();
    if (next.size() <= replicas && sound.size() < replicas) {
      // After a move to a node that died, the old replica is still there.
      Node member = best(sound, Demand.NONE, node -> view.holders(shard).contains(node.id()));
      Node node = member != null ? member : best(sound, demand(shard), _ -> true);
      if (node != null) {
        next.put(node.id(), node.address());
        count(node.id(), 1, demand(shard));
      }
    }
    if (next.size() > replicas) {
      String worst =
          Collections.max(
              next.keySet(),
              Comparator.comparing((String id) -> isLost.test(id))
                  .thenComparing(id -> !view.answers(id))
                  .thenComparing(bestFirst(sound, demand(shard))));
      next.remove(worst);
      count(worst, -1, demand(shard));
    }
    return next;
  }

  /** Returns the best move of this replica; null if no other node can take it. */
  @Nullable ReplicaMove away(Shard shard, String from) {
    Node to = best(others(shard, from), demand(shard), node -> !node.id().equals(from));
    return to == null ? null : counted(new ReplicaMove(shard, from, to));
  }

  private static List<String> others(Shard shard, String node) {
    return shard.replicas().keySet().stream().filter(id -> !id.equals(node)).toList();
  }

  private ReplicaMove counted(ReplicaMove move) {
    count(move.from(), -1, demand(move.shard()));
    count(move.to().id(), 1, demand(move.shard()));
    moved.add(move.shard().id());
    return move;
  }

  /** Returns the next moves that even out zones and nodes, the best one first. */
  List<ReplicaMove> balance(int atMost, Predicate<Shard> mayMove, Predicate<String> mayTake) {
    List<ReplicaMove> moves = new ArrayList<>();
    while (moves.size() < atMost) {
      ReplicaMove move = bestMove(mayMove, mayTake);
      if (move == null) {
        break;
      }
      moves.add(move);
    }
    return moves;
  }

  /**
   * Returns the move that evens out zones and nodes the most; null if none is worth it. Each move
   * lowers the same sum, so the moves come to an end.
   */
  private @Nullable ReplicaMove bestMove(Predicate<Shard> mayMove, Predicate<String> mayTake) {
    ReplicaMove best = null;
    int bestZones = 0;
    double bestGain = GAIN_MIN;
    for (Shard shard : view.map().live()) {
      if (moved.contains(shard.id()) || !mayMove.test(shard) || !view.isCalm(shard)) {
        continue;
      }
      Demand demand = demand(shard);
      long size = demand.bytes;
      for (String from : shard.replicas().keySet()) {
        List<String> others = others(shard, from);
        Node to =
            best(
                others,
                demand,
                node -> node.isWell() && !node.id().equals(from) && mayTake.test(node.id()));
        if (to == null) {
          continue;
        }
        int zones = sameZoneCount(from, others) - sameZoneCount(to.id(), others);
        double gain =
            cost(from, size)
                - cost(to.id(), size)
                - 1
                - Math.pow(size / unitBytes, 2)
                + LoadGain.of(demand.load, loadOf(from), loadOf(to.id()));
        if (zones > bestZones || (zones == bestZones && gain > bestGain)) {
          best = new ReplicaMove(shard, from, to);
          bestZones = zones;
          bestGain = gain;
        }
      }
    }
    return best == null ? null : counted(best);
  }
}
