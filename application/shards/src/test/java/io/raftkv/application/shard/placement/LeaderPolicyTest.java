package io.raftkv.application.shard.placement;

import static io.raftkv.application.shard.placement.SimulatedCluster.withShards;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.shard.placement.BalancerAction.Kind;
import io.raftkv.application.shard.rpc.StatsResponse.ShardStats;
import io.raftkv.domain.shard.Shard;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests that leaders spread by load, and then stay. Shard n has the load of cell n - 1. */
final class LeaderPolicyTest {

  private static List<Long> ledBy(SimulatedCluster cluster, String node) {
    ClusterView view = cluster.clusterView();
    return view.map().live().stream()
        .map(Shard::id)
        .filter(id -> node.equals(view.group(id).leaderId()))
        .toList();
  }

  private static long loadOf(SimulatedCluster cluster, String node) {
    return ledBy(cluster, node).stream().mapToLong(id -> cluster.load[id.intValue() - 1]).sum();
  }

  private static void setLoads(SimulatedCluster cluster, List<Long> shards, long load) {
    shards.forEach(id -> cluster.load[id.intValue() - 1] = load);
  }

  @Test
  void busyShardsSpreadAndStayWhenTheLoadEnds() {
    SimulatedCluster cluster = withShards(3, 9);
    setLoads(cluster, ledBy(cluster, "n1"), 1_000);
    cluster.runMinutes(1);
    for (String node : cluster.nodes.keySet()) {
      assertEquals(1_000, loadOf(cluster, node));
      assertEquals(3, ledBy(cluster, node).size());
    }
    Arrays.fill(cluster.load, 0);
    cluster.runMinutes(10);
    assertEquals(4, cluster.count(Kind.LEADER));
  }

  @Test
  void aSingleBusyShardMovesNothing() {
    SimulatedCluster cluster = withShards(3, 9);
    cluster.load[0] = 100_000;
    cluster.runMinutes(10);
    assertEquals(0, cluster.count(Kind.LEADER));
  }

  @Test
  void aShortBurstMovesNothing() {
    SimulatedCluster cluster = withShards(3, 9);
    Arrays.fill(cluster.load, 0, 9, 1_000);
    cluster.runMinutes(5);
    setLoads(cluster, ledBy(cluster, "n1"), 5_000);
    cluster.tick();
    Arrays.fill(cluster.load, 0, 9, 1_000);
    cluster.runMinutes(5);
    assertEquals(0, cluster.count(Kind.LEADER));
  }

  @Test
  void varyingLoadsGetBalancedAndNoPlacementReturns() {
    for (int seed = 0; seed < 25; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      int shards = random.nextInt(4, 30);
      SimulatedCluster cluster = withShards(random.nextInt(3, 7), shards);
      double[] means = random.doubles(shards).map(x -> Math.pow(20_000, x)).toArray();
      cluster.transfersLeader = () -> false; // until the averages have risen
      vary(cluster, means, random);
      cluster.runMinutes(5);
      cluster.transfersLeader = random::nextBoolean;
      Set<List<List<Long>>> placements = new HashSet<>();
      for (int tick = 0; tick < 400; tick++) {
        if (tick % 20 == 0) { // so slowly that the averages follow
          vary(cluster, means, random);
        }
        int before = cluster.count(Kind.LEADER);
        cluster.tick();
        if (cluster.count(Kind.LEADER) > before) {
          var placement = cluster.nodes.keySet().stream().map(id -> ledBy(cluster, id)).toList();
          assertTrue(placements.add(placement), "a placement returned, seed " + seed);
        }
      }
      assertTrue(cluster.count(Kind.LEADER) <= 2 * shards, "too many transfers, seed " + seed);
      assertBalanced(cluster, seed);
    }
  }

  private static void vary(SimulatedCluster cluster, double[] means, SplittableRandom random) {
    for (int i = 0; i < means.length; i++) {
      cluster.load[i] = Math.round(means[i] * random.nextDouble(0.92, 1.08));
    }
  }

  /** Checks that no busy shard would share another of its nodes with much less load. */
  private static void assertBalanced(SimulatedCluster cluster, int seed) {
    for (String node : cluster.nodes.keySet()) {
      for (long id : ledBy(cluster, node)) {
        ShardStats shard = cluster.clusterView().group(id);
        long rest = loadOf(cluster, node) - shard.load();
        for (String other : shard.members()) {
          assertTrue(
              shard.load() < 500 || rest <= loadOf(cluster, other) * 3 / 2 + 500,
              "shard " + id + " should move, seed " + seed);
        }
      }
    }
  }

  @Test
  void loadSpreadsOnlyOverNodesWithTheSamePreference() {
    SimulatedCluster cluster = withShards(3, 9);
    cluster.nodes.put(
        "n3",
        new ClusterView.Node("n3", "n3:1", "", true, true, 1L << 35, 80, LeaderPreference.AVOID));
    setLoads(cluster, ledBy(cluster, "n1"), 1_000);
    cluster.runMinutes(5);
    assertTrue(loadOf(cluster, "n2") > 0);
    assertEquals(0, loadOf(cluster, "n3"));
  }
}
