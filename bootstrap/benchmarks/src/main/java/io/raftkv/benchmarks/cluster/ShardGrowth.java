package io.raftkv.benchmarks.cluster;

import io.raftkv.benchmarks.cluster.ShardedServers.Load;
import io.raftkv.benchmarks.cluster.ShardedServers.Result;
import io.raftkv.benchmarks.report.Effort;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The cost of the same keys and the same load as nodes and shards are added. */
final class ShardGrowth {
  private static final int SLICES = 12;
  private static final int CONNECTIONS_OF_SLICE = 16;
  private static final int ROUNDS = 3;
  private static final int BALANCE_ROUNDS_MAX = 30;

  /** The measurements with one number of shards. */
  record Step(int shards, Result puts, Result gets) {}

  private ShardGrowth() {}

  /** Starts the cluster, and measures it with 0, 6 and 12 shards. */
  static List<Step> grow(ShardedServers cluster, Effort effort)
      throws IOException, InterruptedException {
    cluster.start(SLICES);
    Step none = measure(cluster, 0, effort);
    for (int slice = 0; slice < SLICES; slice += 2) {
      cluster.split(slice, slice + 2);
    }
    Step half = measure(cluster, SLICES / 2, effort);
    for (int slice = 1; slice < SLICES; slice += 2) {
      cluster.split(slice, slice + 1);
    }
    return List.of(none, half, measure(cluster, SLICES, effort));
  }

  /** Starts the cluster, and measures puts with 12 shards once balancing has ended. */
  static Result balanced(int nodes, Effort effort) throws IOException, InterruptedException {
    try (ShardedServers cluster = new ShardedServers(nodes)) {
      cluster.start(SLICES, Duration.ofSeconds(1));
      for (int slice = 0; slice < SLICES; slice++) {
        cluster.split(slice, slice + 1);
      }
      List<Result> rounds = new ArrayList<>();
      for (int round = 0; round < BALANCE_ROUNDS_MAX; round++) {
        List<Load> loads = loadsAtLeaders(cluster);
        rounds.add(cluster.run("PUT", loads, effort.choose(6, 2)));
        if (!loads.equals(loadsAtLeaders(cluster))) {
          rounds.clear();
        } else if (rounds.size() == ROUNDS) {
          rounds.sort(Comparator.comparingDouble(Result::busiestNodeMicros));
          return rounds.get(ROUNDS / 2);
        }
      }
      throw new IllegalStateException("the leaders keep moving: " + loadsAtLeaders(cluster));
    }
  }

  private static List<Load> loadsAtLeaders(ShardedServers cluster)
      throws IOException, InterruptedException {
    cluster.awaitRest();
    Map<Integer, List<Integer>> led = new TreeMap<>();
    for (int slice = 0; slice < SLICES; slice++) {
      led.computeIfAbsent(cluster.leaderOf(slice), _ -> new ArrayList<>()).add(slice);
    }
    List<Load> loads = new ArrayList<>();
    led.forEach(
        (node, slices) -> loads.add(new Load(node, slices, CONNECTIONS_OF_SLICE * slices.size())));
    return loads;
  }

  private static Step measure(ShardedServers cluster, int shards, Effort effort)
      throws IOException, InterruptedException {
    List<Load> loads = loadsAtLeaders(cluster);
    var _ = cluster.run("GET", loads, 1);
    var _ = cluster.run("PUT", loads, effort.choose(3, 1));
    Result puts = cluster.run("PUT", loads, effort.choose(4, 2));
    Result gets = cluster.run("GET", loads, effort.choose(2, 1));
    return new Step(shards, puts, gets);
  }
}
