package io.raftkv.application.shard.placement;

import static io.raftkv.application.shard.placement.SimulatedCluster.MIB;
import static io.raftkv.application.shard.placement.SimulatedCluster.options;
import static io.raftkv.application.shard.placement.SimulatedCluster.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.Shards.Reply;
import io.raftkv.application.shard.rpc.StatsResponse.ShardStats;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.ShardMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the plans for operators' requests about shards. Shard 1 has the keys from 10 up to 50, on
 * n1, n2 and n3 of four nodes.
 */
final class AdminPlannerTest {
  private final SimulatedCluster cluster = new SimulatedCluster(options(3, 0, 0), 4, 0);

  @BeforeEach
  void splitOneOff() {
    cluster.execute(planner -> planner.split(range(10, 50), 0, false));
  }

  private void assertRefused(String code, Function<AdminPlanner, AdminPlanner.AdminPlan> request) {
    AdminPlanner.AdminPlan plan = request.apply(cluster.planner());
    assertEquals(List.of(), plan.commands());
    assertEquals(
        code,
        assertInstanceOf(
                ChangeReply.Refused.class, assertInstanceOf(Reply.Failed.class, plan.reply()).why())
            .code());
  }

  private List<KeyRange> ranges() {
    return cluster.map().live().stream().map(Shard::range).toList();
  }

  @Test
  void splitsInTheMiddleAndMergesNeighbours() {
    assertRefused("range_taken", planner -> planner.split(range(10, 50), 0, false));
    assertRefused("range_taken", planner -> planner.split(range(40, 60), 0, false));
    cluster.execute(planner -> planner.split(range(20, 30), 0, false));
    assertEquals(List.of(range(10, 20), range(20, 30), range(30, 50)), ranges());
    assertRefused("not_neighbours", planner -> planner.merge(1, 2));
    assertRefused("not_neighbours", planner -> planner.merge(1, 1));
    assertRefused("no_such_shard", planner -> planner.merge(1, 9));
    cluster.execute(planner -> planner.merge(3, 2));
    assertEquals(List.of(range(10, 20), range(20, 50)), ranges());
    cluster.execute(planner -> planner.merge(2, 0));
    cluster.execute(planner -> planner.split(range(40, 60), 0, false));
  }

  @Test
  void aQuotaNeedsAShardOfItsOwn() {
    cluster.execute(
        planner -> planner.keepTogether(new Shards.KeepTogether(range(10, 20), MIB, false)));
    assertEquals(List.of(range(10, 20), range(20, 50)), ranges());
    assertRefused("kept_together", planner -> planner.split(range(15, 20), 0, false));
    assertRefused("has_quota", planner -> planner.merge(2, 0));
    assertRefused("has_quota", planner -> planner.merge(1, 2));
    assertRefused("not_kept_together", planner -> planner.allowSplit(range(10, 19)));
    cluster.execute(planner -> planner.allowSplit(range(10, 20)));
    cluster.execute(planner -> planner.merge(1, 2));
    assertEquals(List.of(range(10, 50)), ranges());
  }

  @Test
  void aMergeMustFitTheNodesOfItsTarget() {
    cluster.bytes[10] = 18_000 * MIB;
    assertRefused("no_room", planner -> planner.merge(1, 0));
  }

  @Test
  void aNodeHasRoomOnceOtherShardsHaveLeft() {
    cluster.execute(planner -> planner.split(range(60, 70), 0, false));
    cluster.join(3, 0);
    cluster.bytes[10] = 18_000 * MIB;
    cluster.bytes[60] = 18_000 * MIB;
    assertRefused("no_room", planner -> planner.move(new Shards.MoveReplica(1, "n1", "n4")));
    cluster.execute(planner -> planner.move(new Shards.MoveReplica(2, "n4", "n7")));
    cluster.execute(planner -> planner.move(new Shards.MoveReplica(1, "n1", "n4")));
  }

  @Test
  void aRangeIsSplitOnceItIsWideEnoughAndAtRest() {
    cluster.execute(
        planner -> planner.keepTogether(new Shards.KeepTogether(range(10, 20), 0, false)));
    assertRefused("empty_range", planner -> planner.split(range(10, 10), 0, false));
    assertRefused("kept_together", planner -> planner.split(range(10, 15), 0, false));
    assertRefused("no_such_shard", planner -> planner.merge(0, 1));
    cluster.planner().merge(1, 0).commands().forEach(cluster::apply);
    assertRefused("keys_moving", planner -> planner.split(range(10, 20), 0, false));
    cluster.runMinutes(1);
    cluster.execute(planner -> planner.split(range(10, 20), 0, false));
  }

  @Test
  void fewerReplicasLetANodeBeDrained() {
    cluster.setReachable("n4", false);
    assertRefused("no_room", planner -> planner.drain("n1"));
    cluster.restartWithReplicas(2);
    cluster.runMinutes(2);
    assertEquals(new Reply.Moves(List.of(), 0), cluster.planner().drain("n1").reply());
    assertEquals(Set.of("n2", "n3"), cluster.nodesOf(1));
  }

  @Test
  void oneReplicaMovesAtATimeToANodeThatAnswers() {
    assertRefused("wrong_nodes", planner -> planner.move(new Shards.MoveReplica(1, "n1", "n2")));
    cluster.setReachable("n4", false);
    assertRefused("node_silent", planner -> planner.move(new Shards.MoveReplica(1, "n1", "n4")));
    assertRefused("no_room", planner -> planner.drain("n1"));
    cluster.setReachable("n4", true);
    cluster
        .planner()
        .move(new Shards.MoveReplica(1, "n1", null))
        .commands()
        .forEach(cluster::apply);
    assertRefused("replica_moving", planner -> planner.move(new Shards.MoveReplica(1, "n2", "n1")));
    assertEquals(new Reply.Moves(List.of(), 1), cluster.planner().drain("n1").reply());
    cluster.runMinutes(1);
    cluster.execute(planner -> planner.move(new Shards.MoveReplica(1, "n2", "n1")));
  }

  @Test
  void aMoveOnThreeNodesSaysThatThereIsNoFourth() {
    SimulatedCluster three = new SimulatedCluster(options(3, 0, 0), 3, 0);
    three.execute(planner -> planner.split(range(10, 50), 0, false));
    String reason =
        "shard 1 is on every node of the cluster (n1, n2, n3), and there is no fourth node to move"
            + " a replica to; add a node first, or lower shards.replicas to keep fewer copies";
    Reply noRoom = new Reply.Failed(new ChangeReply.Refused("no_room", reason));
    assertEquals(noRoom, three.planner().move(new Shards.MoveReplica(1, "n1", null)).reply());
    assertEquals(noRoom, three.planner().drain("n1").reply());
    assertEquals(
        new Reply.Failed(new ChangeReply.Refused("wrong_nodes", reason)),
        three.planner().move(new Shards.MoveReplica(1, "n1", "n2")).reply());
    three.join(1, 0);
    three.execute(planner -> planner.drain("n1"));
  }

  @Test
  void theMoveOfAReplicaCanBeCancelled() {
    Shard before = cluster.map().live().getFirst();
    assertRefused("not_moving", planner -> planner.keepReplicas(1));
    cluster
        .planner()
        .move(new Shards.MoveReplica(1, "n1", "n4"))
        .commands()
        .forEach(cluster::apply);
    cluster.planner().keepReplicas(1).commands().forEach(cluster::apply);
    assertEquals(before.replicas(), cluster.map().live().getFirst().replicas());
  }

  @Test
  void aReplicaCanMoveWhileKeysDo() {
    cluster.planner().merge(1, 0).commands().forEach(cluster::apply);
    assertEquals(
        1, cluster.planner().move(new Shards.MoveReplica(1, "n1", "n4")).commands().size());
  }

  @Test
  void theVotersOfAShardAreUnknownUntilItsLeaderHasReported() {
    ClusterView reported = cluster.clusterView();
    ClusterView electing = new ClusterView(reported.nodes(), reported.map(), Map.of());

    ClusterView byFollower =
        new ClusterView(
            reported.nodes(),
            reported.map(),
            Map.of(1L, new ShardStats(1, 0, 0, 0, 1, "n1", List.of(), 0, 0, List.of())));

    assertEquals(List.of(), reported.withUnknownVoters());
    assertTrue(electing.withUnknownVoters().contains(reported.map().find(1)));
    assertTrue(byFollower.withUnknownVoters().contains(reported.map().find(1)));
  }

  @Test
  void aNodeIsNeededWhileAnotherReplicaDoesNotWork() {
    ClusterView view = cluster.clusterView();
    assertFalse(view.isNeededNow("n1", (_, _) -> true));
    assertTrue(view.isNeededNow("n1", (node, _) -> !node.equals("n2")));
    assertFalse(view.isNeededNow("n2", (node, _) -> !node.equals("n2")));
  }

  @Test
  void aNodeIsNeededOnceAnotherReplicaIsDown() {
    assertEquals(List.of(), cluster.clusterView().needing("n1"));
    cluster.setReachable("n2", false);
    assertEquals(cluster.map().all(), cluster.clusterView().needing("n1"));
    assertEquals(List.of(), cluster.clusterView().needing("n2"));
    List<Shard> needy = cluster.map().all();
    assertEquals(List.of("n2"), cluster.clusterView().silentHolders(needy, "n1"));
    assertEquals(List.of(), cluster.clusterView().silentHolders(needy, "n2"));
    var left = cluster.clusterView().nodes().stream().filter(ClusterView.Node::answers).toList();
    ClusterView afterRemoval = new ClusterView(left, cluster.map(), Map.of());
    assertEquals(List.of(), afterRemoval.silentHolders(needy, "n1"));
    cluster.execute(planner -> planner.drain("n1"));
    assertEquals(List.of(), cluster.clusterView().needing("n1"));
  }

  @Test
  void aNodeGetsNoMoreReplicasThanItsHeapAllows() {
    cluster.nodes.replaceAll(
        (id, _) -> new ClusterView.Node(id, id, "", true, true, MIB, 1, LeaderPreference.NEUTRAL));
    assertRefused("no_room", planner -> planner.split(range(60, 70), 0, false));
    cluster.join(2, 0);
    cluster.execute(planner -> planner.split(range(60, 70), 0, false));
  }

  @Test
  void aFullFirstGroupIsSplitInSmallerPieces() {
    assertEquals(50, cluster.planner().percentToSplit(0));
    cluster.bytes[0] = 24_000 * MIB;
    assertEquals(12, cluster.planner().percentToSplit(0));
  }

  @Test
  void aReplicaMovesToANodeOnceThatHasJoined() {
    Shards.MoveReplica move = new Shards.MoveReplica(1, "n1", "n5");
    assertInstanceOf(
        ChangeReply.NotMember.class,
        assertInstanceOf(Reply.Failed.class, cluster.planner().move(move).reply()).why());
    cluster.join(1, 0);
    cluster.execute(planner -> planner.move(move));
    assertTrue(cluster.nodesOf(1).contains("n5"));
  }

  @Test
  void aRemovedRangeMakesRoomForAnother() {
    List<ShardEntry.NoSplitRange> most =
        IntStream.range(0, 10_000)
            .mapToObj(
                i ->
                    new ShardEntry.NoSplitRange(
                        KeyRanges.of(List.of(KeyRange.of(Key.of("k" + i)))).parts().getFirst(), 0))
            .toList();
    ShardMap full = new ShardMap(List.of(), most, List.of());
    Function<ShardMap, AdminPlanner.AdminPlan> keepAnother =
        map ->
            new AdminPlanner(new ClusterView(List.of(), map, Map.of()), options(3, 0, 0), List.of())
                .keepTogether(new Shards.KeepTogether(range(1, 2), 0, false));
    assertRefused("too_many_ranges", _ -> keepAnother.apply(full));
    assertEquals(
        new Reply.Begun(0), keepAnother.apply(full.allowingSplit(most.getFirst().range())).reply());
  }
}
