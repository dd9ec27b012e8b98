package io.raftkv.application.shard.placement;

import static io.raftkv.application.shard.placement.SimulatedCluster.MIB;
import static io.raftkv.application.shard.placement.SimulatedCluster.options;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.shard.placement.BalancerAction.Kind;
import io.raftkv.domain.shard.Shard;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * A large cluster grows, gains and loses nodes, and shrinks. Each time it must come to rest in
 * balance, after few moves. An operator cancels some of the splits and merges.
 */
final class ShardSimulationTest {
  private final SimulatedCluster cluster = new SimulatedCluster(options(3, 64 * MIB, 0), 24, 3);

  @Test
  void theClusterFollowsItsDataAndItsNodes() {
    SplittableRandom random = new SplittableRandom(1);
    Arrays.setAll(cluster.bytes, cell -> random.nextLong(MIB + cell * 300L));
    cluster.cancels = () -> random.nextInt(10) == 0;
    settle("grown");
    int cancelledSplits = cluster.cancelled;
    int shards = cluster.map().live().size();
    assertTrue(shards > 200);
    assertEquals(0, cluster.count(Kind.MERGE));
    assertTrue(cluster.count(Kind.BALANCE) < shards / 2);

    cluster.join(12, 3);
    settle("12 nodes joined");
    assertTrue(cluster.count(Kind.BALANCE) <= shards * 1.1, "a third of the replicas must move");

    ReplicaAllocator before = new ReplicaAllocator(cluster.clusterView(), 3);
    List<String> dead = List.of("n1", "n4", "n7");
    dead.forEach(node -> cluster.setReachable(node, false));
    settle("3 nodes of a zone died");
    assertEquals(dead.stream().mapToInt(before::shardsOf).sum(), cluster.count(Kind.REPAIR));
    assertTrue(cluster.count(Kind.BALANCE) < 10);

    Arrays.setAll(cluster.bytes, cell -> cluster.bytes[cell] / 10);
    settle("nine tenths deleted");
    assertTrue(cluster.map().live().size() < shards / 2);
    assertEquals(0, cluster.count(Kind.SPLIT));
    assertTrue(cancelledSplits > 0 && cluster.cancelled > cancelledSplits);
  }

  /** Runs until nothing has changed for longer than any rule waits, and checks the result. */
  private void settle(String phase) {
    cluster.changes.clear();
    int minutes = 0;
    for (int quiet = 0; quiet < 11; minutes++) {
      int before = cluster.changes.size();
      cluster.runMinutes(1);
      quiet = cluster.changes.size() == before ? quiet + 1 : 0;
      assertTrue(minutes < 120, phase + ": no end of changes");
    }
    ClusterView view = cluster.clusterView();
    System.out.printf(
        "%s: %d shards after %d min, %s%n",
        phase,
        cluster.map().live().size(),
        minutes - 11,
        Arrays.stream(Kind.values()).map(kind -> kind + " " + cluster.count(kind)).toList());
    for (Shard shard : cluster.map().live()) {
      assertTrue(view.isCalm(shard) && view.group(shard.id()).bytes() <= 64 * MIB);
      assertEquals(
          List.of("z0", "z1", "z2"),
          shard.replicas().keySet().stream().map(cluster::zone).sorted().toList());
    }
    List.of("z0", "z1", "z2").forEach(zone -> assertBalanced(view, zone));
  }

  private void assertBalanced(ClusterView view, String zone) {
    ReplicaAllocator allocator = new ReplicaAllocator(view, 3);
    List<String> up =
        cluster.nodes.keySet().stream()
            .filter(id -> view.answers(id) && cluster.zone(id).equals(zone))
            .toList();
    IntSummaryStatistics counts = up.stream().mapToInt(allocator::shardsOf).summaryStatistics();
    LongSummaryStatistics sizes = up.stream().mapToLong(allocator::bytesOf).summaryStatistics();
    IntSummaryStatistics led =
        up.stream().mapToInt(id -> view.leaders().getOrDefault(id, 0)).summaryStatistics();
    String figures =
        "  %s: %d-%d replicas, %d-%d MiB, %d-%d leaders"
            .formatted(
                zone,
                counts.getMin(),
                counts.getMax(),
                sizes.getMin() / MIB,
                sizes.getMax() / MIB,
                led.getMin(),
                led.getMax());
    System.out.println(figures);
    assertTrue(counts.getMax() - counts.getMin() <= 3 && led.getMax() - led.getMin() <= 2, figures);
    assertTrue((double) sizes.getMax() <= 1.2 * sizes.getAverage(), figures);
  }
}
