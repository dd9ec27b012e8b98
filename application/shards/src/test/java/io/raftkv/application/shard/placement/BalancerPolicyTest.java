package io.raftkv.application.shard.placement;

import static io.raftkv.application.shard.placement.SimulatedCluster.MIB;
import static io.raftkv.application.shard.placement.SimulatedCluster.options;
import static io.raftkv.application.shard.placement.SimulatedCluster.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.shard.placement.BalancerAction.Kind;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests what the cluster does by itself, and what it leaves alone. */
final class BalancerPolicyTest {
  private static SimulatedCluster withShards(BalancerOptions options, int nodes, int shards) {
    SimulatedCluster cluster = new SimulatedCluster(options, nodes, 0);
    IntStream.range(0, shards)
        .forEach(i -> cluster.execute(planner -> planner.split(range(i, i + 1), 0, false)));
    return cluster;
  }

  @Test
  void rulesThatAreOffChangeNothing() {
    SimulatedCluster cluster =
        withShards(
            new BalancerOptions(3, 4, Duration.ZERO, Duration.ZERO, 0, 0, Duration.ZERO), 3, 0);
    cluster.execute(planner -> planner.split(range(0, 1), 0, true));
    cluster.execute(planner -> planner.split(range(1, 2), 0, true));
    Arrays.fill(cluster.bytes, MIB);
    cluster.load[9] = 1_000_000;
    List<Shard> before = cluster.map().all();
    cluster.join(3, 0);
    cluster.runMinutes(20);
    cluster.setReachable("n1", false);
    cluster.runMinutes(20);
    assertEquals(before, cluster.map().all());
  }

  @Test
  void loadSplitsAndOnlyLastingQuietMerges() {
    SimulatedCluster cluster = withShards(options(3, 0, 5_000), 3, 0);
    Arrays.fill(cluster.load, 2);
    cluster.runMinutes(5);
    assertEquals(3, cluster.map().live().size());
    for (int i = 0; i < 4; i++) {
      Arrays.fill(cluster.load, i % 2);
      cluster.runMinutes(9);
    }
    assertEquals(0, cluster.count(Kind.MERGE));
    Arrays.fill(cluster.load, 0);
    cluster.runMinutes(25);
    assertEquals(1, cluster.map().live().size());
  }

  @Test
  void anOperatorsShardsDoNotMergeAndAHugeKeyIsTriedSeldom() {
    SimulatedCluster cluster = withShards(options(3, MIB, 0), 3, 3);
    cluster.bytes[0] = 2 * MIB;
    cluster.runMinutes(14);
    assertEquals(3, cluster.map().live().size());
    assertEquals(3, cluster.count(Kind.SPLIT_FAILED));
  }

  @Test
  void aDeadNodeIsReplacedAfterItsTimeEvenInAnEndedShard() {
    SimulatedCluster cluster = withShards(options(3, 0, 0), 4, 1);
    cluster.execute(planner -> planner.merge(1, 0));
    cluster.setReachable("n1", false);
    cluster.runMinutes(9);
    assertEquals(Set.of("n1", "n2", "n3"), cluster.nodesOf(1));
    cluster.runMinutes(2);
    assertEquals(List.of("n2", "n3", "n4"), cluster.clusterView().group(1).members());
  }

  @Test
  void theOnlyReplicaIsNeverGivenUp() {
    SimulatedCluster cluster = withShards(options(1, 0, 0), 3, 1);
    cluster.setReachable("n1", false);
    cluster.runMinutes(20);
    assertEquals(Set.of("n1"), cluster.nodesOf(1));
    assertEquals(1, cluster.clusterView().needing("n1").size());
  }

  @Test
  void aMoveToANodeThatDiesIsTakenBack() {
    SimulatedCluster cluster = withShards(options(3, 0, 0), 5, 1);
    cluster
        .planner()
        .move(new Shards.MoveReplica(1, "n3", "n4"))
        .commands()
        .forEach(cluster::apply);
    cluster.setReachable("n4", false);
    cluster.runMinutes(11);
    assertEquals(Set.of("n1", "n2", "n3"), cluster.nodesOf(1));
  }

  @Test
  void anOperatorsMoveStandsForAnHour() {
    SimulatedCluster cluster = withShards(options(1, 0, 0), 2, 4);
    cluster.execute(planner -> planner.drain("n1"));
    cluster.runMinutes(59);
    assertEquals(0, cluster.count(Kind.BALANCE));
    cluster.runMinutes(3);
    assertEquals(2, cluster.count(Kind.BALANCE));
  }

  @Test
  void memoryCountsAmongNodesWithEqualNumbers() {
    SimulatedCluster cluster = withShards(options(1, 0, 0), 2, 4);
    assertEquals(cluster.nodesOf(1), cluster.nodesOf(3));
    cluster.bytes[0] = 500 * MIB;
    cluster.bytes[2] = 500 * MIB;
    cluster.runMinutes(5);
    assertNotEquals(cluster.nodesOf(1), cluster.nodesOf(3));
    assertEquals(2, new ReplicaAllocator(cluster.clusterView(), 1).shardsOf("n1"));
  }

  @Test
  void replicasSpreadToNewZones() {
    SimulatedCluster cluster = new SimulatedCluster(options(3, 0, 0), 3, 1);
    cluster.execute(planner -> planner.split(range(0, 1), 0, false));
    cluster.join(3, 3);
    cluster.runMinutes(5);
    assertEquals(3, cluster.nodesOf(1).stream().map(cluster::zone).distinct().count());
  }

  @Test
  void aMemberStaysWhileTheQuorumNeedsIt() {
    SimulatedCluster cluster = withShards(options(2, 0, 0), 3, 0);
    List<Member> running = cluster.nodes.keySet().stream().map(cluster::member).toList();
    cluster.setReachable("n3", false);
    List<Member> present = cluster.nodes.keySet().stream().map(cluster::member).toList();
    assertNull(MemberChange.next(Set.of("n2", "n3"), present, present));
    assertEquals(
        new MemberChange(running.getLast(), true),
        MemberChange.next(Set.of("n2", "n3"), present, running),
        "a node that has lost its replica joins again");
  }

  @Test
  void aNewReplicaThatDiesBeforeTheOldOneLeavesIsReplaced() {
    SimulatedCluster cluster = withShards(options(2, 0, 0), 3, 1);
    cluster
        .planner()
        .move(new Shards.MoveReplica(1, "n1", "n3"))
        .commands()
        .forEach(cluster::apply);
    cluster.tick();
    cluster.setReachable("n3", false);
    cluster.runMinutes(11);
    assertEquals(List.of("n1", "n2"), cluster.clusterView().group(1).members());
  }
}
