package io.raftkv.application.shard.placement;

import static io.raftkv.application.shard.placement.SimulatedCluster.MIB;
import static io.raftkv.application.shard.placement.SimulatedCluster.range;
import static io.raftkv.application.shard.placement.SimulatedCluster.rules;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.Shards.Reply;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the plans for operators' requests about shards. Shard 1 has the keys from 10 up to 50, on
 * n1, n2 and n3 of four nodes.
 */
final class AdminPlannerTest {
  private final SimulatedCluster cluster = new SimulatedCluster(rules(3, 0, 0), 4, 0);

  @BeforeEach
  void splitOneOff() {
    cluster.order(orders -> orders.split(range(10, 50), 0, false));
  }

  private void assertRefused(String code, Function<AdminPlanner, AdminPlanner.AdminPlan> request) {
    AdminPlanner.AdminPlan order = request.apply(cluster.orders());
    assertEquals(List.of(), order.steps());
    assertEquals(
        code,
        assertInstanceOf(
                ChangeReply.Refused.class,
                assertInstanceOf(Reply.Failed.class, order.reply()).why())
            .code());
  }

  private List<KeyRange> ranges() {
    return cluster.map().live().stream().map(Shard::range).toList();
  }

  @Test
  void splitsInTheMiddleAndMergesNeighbours() {
    assertRefused("range_taken", orders -> orders.split(range(10, 50), 0, false));
    assertRefused("range_taken", orders -> orders.split(range(40, 60), 0, false));
    cluster.order(orders -> orders.split(range(20, 30), 0, false));
    assertEquals(List.of(range(10, 20), range(20, 30), range(30, 50)), ranges());
    assertRefused("not_neighbours", orders -> orders.merge(1, 2));
    assertRefused("not_neighbours", orders -> orders.merge(1, 1));
    assertRefused("no_such_shard", orders -> orders.merge(1, 9));
    cluster.order(orders -> orders.merge(3, 2));
    assertEquals(List.of(range(10, 20), range(20, 50)), ranges());
  }

  @Test
  void aQuotaNeedsAShardOfItsOwn() {
    cluster.order(orders -> orders.keep(new Shards.KeepTogether(range(10, 20), MIB, false)));
    assertEquals(List.of(range(10, 20), range(20, 50)), ranges());
    assertRefused("kept_together", orders -> orders.split(range(15, 20), 0, false));
    assertRefused("has_quota", orders -> orders.merge(2, 0));
    assertRefused("has_quota", orders -> orders.merge(1, 2));
    assertRefused("not_kept_together", orders -> orders.letSplit(range(10, 19)));
    cluster.order(orders -> orders.letSplit(range(10, 20)));
    cluster.order(orders -> orders.merge(1, 2));
    assertEquals(List.of(range(10, 50)), ranges());
  }

  @Test
  void aMergeMustFitTheNodesOfItsTarget() {
    cluster.bytes[10] = 18_000 * MIB;
    assertRefused("no_room", orders -> orders.merge(1, 0));
  }

  @Test
  void oneReplicaMovesAtATimeToANodeThatAnswers() {
    assertRefused("wrong_nodes", orders -> orders.move(new Shards.MoveReplica(1, "n1", "n2")));
    cluster.answer("n4", false);
    assertRefused("node_silent", orders -> orders.move(new Shards.MoveReplica(1, "n1", "n4")));
    assertRefused("no_room", orders -> orders.drain("n1"));
    cluster.answer("n4", true);
    cluster.orders().move(new Shards.MoveReplica(1, "n1", null)).steps().forEach(cluster::apply);
    assertRefused("replica_moving", orders -> orders.move(new Shards.MoveReplica(1, "n2", "n1")));
    assertEquals(new Reply.Moves(List.of(), 1), cluster.orders().drain("n1").reply());
  }

  @Test
  void aMoveOnThreeNodesSaysThatThereIsNoFourth() {
    SimulatedCluster three = new SimulatedCluster(rules(3, 0, 0), 3, 0);
    three.order(orders -> orders.split(range(10, 50), 0, false));
    String reason =
        "shard 1 is on every node of the cluster (n1, n2, n3), and there is no fourth node to move"
            + " a replica to; add a node first, or lower shards.replicas to keep fewer copies";
    Reply noRoom = new Reply.Failed(new ChangeReply.Refused("no_room", reason));
    assertEquals(noRoom, three.orders().move(new Shards.MoveReplica(1, "n1", null)).reply());
    assertEquals(noRoom, three.orders().drain("n1").reply());
    assertEquals(
        new Reply.Failed(new ChangeReply.Refused("wrong_nodes", reason)),
        three.orders().move(new Shards.MoveReplica(1, "n1", "n2")).reply());
  }

  @Test
  void theMoveOfAReplicaCanBeCancelled() {
    Shard before = cluster.map().live().getFirst();
    assertRefused("not_moving", orders -> orders.keepReplicas(1));
    cluster.orders().move(new Shards.MoveReplica(1, "n1", "n4")).steps().forEach(cluster::apply);
    cluster.orders().keepReplicas(1).steps().forEach(cluster::apply);
    assertEquals(before.replicas(), cluster.map().live().getFirst().replicas());
  }

  @Test
  void aReplicaCanMoveWhileKeysDo() {
    cluster.orders().merge(1, 0).steps().forEach(cluster::apply);
    assertEquals(1, cluster.orders().move(new Shards.MoveReplica(1, "n1", "n4")).steps().size());
  }

  @Test
  void aNodeIsNeededOnceAnotherReplicaIsDown() {
    assertEquals(List.of(), cluster.layout().needing("n1"));
    cluster.answer("n2", false);
    assertEquals(cluster.map().all(), cluster.layout().needing("n1"));
    assertEquals(List.of(), cluster.layout().needing("n2"));
  }

  @Test
  void aNodeGetsNoMoreReplicasThanItsHeapAllows() {
    cluster.nodes.replaceAll((id, _) -> new ClusterView.Node(id, id, "", true, true, MIB, 1));
    assertRefused("no_room", orders -> orders.split(range(60, 70), 0, false));
  }

  @Test
  void aFullFirstGroupIsSplitInSmallerPieces() {
    assertEquals(50, cluster.orders().percentToSplit(0));
    cluster.bytes[0] = 24_000 * MIB;
    assertEquals(12, cluster.orders().percentToSplit(0));
  }
}
