package io.raftkv.application.shard;

import io.raftkv.application.api.Cluster.Member;
import io.raftkv.domain.shard.Shard;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the nodes for shards. Each shard is on the same number of nodes, and each node has about
 * as many shards as the others.
 *
 * @param nodes the members of the cluster
 * @param shards the table of shards
 * @param replicas the number of nodes that are to have a shard, if there are so many
 * @param isLost whether a node has been silent for so long that others must take its place
 */
record Placement(List<Member> nodes, List<Shard> shards, int replicas, Predicate<String> isLost) {
  /** Returns the nodes for a new shard, as addresses by name. */
  Map<String, String> ofNew() {
    return filled(Map.of());
  }

  /** Returns the nodes that the shard is to have. They are the same as now if all is well. */
  Map<String, String> of(Shard shard) {
    Map<String, String> kept = new TreeMap<>();
    Map<String, String> lost = new TreeMap<>();
    for (Member node : nodes) {
      if (shard.replicas().containsKey(node.id())) {
        (isLost.test(node.id()) ? lost : kept).put(node.id(), node.address());
      }
    }
    Map<String, String> next = filled(kept);
    for (Map.Entry<String, String> node : lost.entrySet()) {
      if (next.size() < replicas) { // nobody can take its place
        next.put(node.getKey(), node.getValue());
      }
    }
    while (next.size() > replicas) {
      next.remove(fullest(next));
    }
    return next;
  }

  /** Adds the nodes with the fewest shards until there are enough. */
  private Map<String, String> filled(Map<String, String> kept) {
    Map<String, String> next = new TreeMap<>(kept);
    Map<String, Integer> load = load();
    List<Member> free = new ArrayList<>(nodes);
    free.removeIf(node -> !node.answers() || next.containsKey(node.id()));
    free.sort(Comparator.comparingInt((Member node) -> load.getOrDefault(node.id(), 0)));
    for (Member node : free) {
      if (next.size() < replicas) {
        next.put(node.id(), node.address());
      }
    }
    return next;
  }

  private String fullest(Map<String, String> among) {
    Map<String, Integer> load = load();
    ToIntFunction<String> shardsOf = id -> load.getOrDefault(id, 0);
    return among.keySet().stream().max(Comparator.comparingInt(shardsOf)).orElseThrow();
  }

  /** Returns how many shards each node has. */
  private Map<String, Integer> load() {
    Map<String, Integer> load = new HashMap<>();
    for (Shard shard : shards) {
      if (shard.isLive()) {
        shard.replicas().keySet().forEach(id -> load.merge(id, 1, Integer::sum));
      }
    }
    return load;
  }

  /**
   * Returns a shard with other nodes, so that the node with the most shards has one less; null if
   * none has two more than another.
   */
  @Nullable Shard balanced() {
    Map<String, Integer> load = load();
    List<Member> well = nodes.stream().filter(Member::answers).toList();
    Comparator<Member> byLoad =
        Comparator.comparingInt((Member node) -> load.getOrDefault(node.id(), 0));
    Member least = well.stream().min(byLoad).orElse(null);
    Member most = well.stream().max(byLoad).orElse(null);
    if (least == null
        || most == null
        || load.getOrDefault(most.id(), 0) - load.getOrDefault(least.id(), 0) < 2) {
      return null;
    }
    for (Shard shard : shards) {
      if (shard.stage() == Shard.Stage.SERVING
          && shard.replicas().containsKey(most.id())
          && !shard.replicas().containsKey(least.id())) {
        Map<String, String> next = new LinkedHashMap<>(shard.replicas());
        next.remove(most.id());
        next.put(least.id(), least.address());
        return shard.on(next);
      }
    }
    return null;
  }
}
