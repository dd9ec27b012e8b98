package io.raftkv.application.shard.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.shard.placement.BalancerAction.Kind;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests that replicas spread by load, and then stay. Shard n has the load of cell n - 1. */
final class ReplicaLoadTest {
  private static List<Integer> cellsOf(SimulatedCluster cluster, String node) {
    return cluster.map().live().stream()
        .filter(shard -> shard.replicas().containsKey(node))
        .map(shard -> (int) shard.id() - 1)
        .toList();
  }

  private static long loadOf(SimulatedCluster cluster, String node) {
    return cellsOf(cluster, node).stream().mapToLong(cell -> cluster.load[cell]).sum();
  }

  private static SimulatedCluster withLoadOnHalfOfTheNodes(long load) {
    SimulatedCluster cluster = SimulatedCluster.withShards(6, 12);
    cluster.runMinutes(10);
    cellsOf(cluster, "n1").forEach(cell -> cluster.load[cell] = load);
    assertEquals(0, loadOf(cluster, "n6"));
    return cluster;
  }

  @Test
  void busyReplicasSpreadAndStayWhenTheLoadEnds() {
    SimulatedCluster cluster = withLoadOnHalfOfTheNodes(2_000);
    cluster.runMinutes(15);
    for (String node : cluster.nodes.keySet()) {
      assertEquals(6_000, loadOf(cluster, node), node);
      assertEquals(6, cellsOf(cluster, node).size(), node);
    }
    cluster.changes.clear();
    Arrays.fill(cluster.load, 0);
    cluster.runMinutes(30);
    assertEquals(0, cluster.count(Kind.BALANCE));
  }

  @Test
  void aSmallLoadMovesNothing() {
    SimulatedCluster cluster = withLoadOnHalfOfTheNodes(100);
    cluster.runMinutes(30);
    assertEquals(0, cluster.count(Kind.BALANCE));
  }

  @Test
  void aShortBurstMovesNothing() {
    SimulatedCluster cluster = withLoadOnHalfOfTheNodes(10_000);
    cluster.tick();
    Arrays.fill(cluster.load, 0);
    cluster.runMinutes(10);
    assertEquals(0, cluster.count(Kind.BALANCE));
  }

  @Test
  void movesEndAlthoughLoadsVary() {
    for (int seed = 0; seed < 8; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      int shards = random.nextInt(4, 30);
      SimulatedCluster cluster = SimulatedCluster.withShards(random.nextInt(4, 8), shards);
      double[] means = random.doubles(shards).map(x -> Math.pow(50_000, x)).toArray();
      for (int minute = 0; minute < 120; minute++) {
        for (int i = 0; i < shards; i++) {
          cluster.load[i] = Math.round(means[i] * random.nextDouble(0.8, 1.2));
        }
        if (minute == 60) {
          cluster.changes.clear();
        }
        cluster.runMinutes(1);
      }
      assertTrue(cluster.count(Kind.BALANCE) <= 4, "replicas keep moving, seed " + seed);
    }
  }
}
