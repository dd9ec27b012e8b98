package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.shard.control.ShardAdminService;
import io.raftkv.application.shard.placement.BalancerOptions;
import io.raftkv.application.shard.rpc.ShardTransport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that answers counts for a shard only while it is known to have the shard's keys. */
final class MissingReplicasTest extends ShardsTestCase {
  private long shard;

  MissingReplicasTest() {
    super(true);
  }

  @BeforeEach
  void createShard() throws InterruptedException {
    shard = split();
    put(store(), "m/a", "value");
    catchUp();
    groups.members = List.of(answering("n1"));
    clientNode.members = List.of(answering("n1"), answering("n2"));
  }

  private static Cluster.Member answering(String id) {
    return member(id, "follower");
  }

  private static Cluster.Member member(String id, String state) {
    return new Cluster.Member(
        id, id + ":1", true, state, null, null, 0, 0, 0, null, null, Map.of());
  }

  private void catchUp() {
    assertNull(Objects.requireNonNull(groups.of(shard)).readGate().whenCaughtUp().join().refusal());
  }

  private static int missingAt(InMemoryGroups node) {
    var options = new BalancerOptions(1, 1, Duration.ZERO, Duration.ZERO, 0, 0, Duration.ZERO);
    return new ShardAdminService(node, options).list().getLast().detail().missing();
  }

  private void assertMissingAtBothNodes(int expected) {
    assertEquals(expected, missingAt(groups));
    clientNode.shardClient().stats().tick();
    await(expected + " are missing at the other node", () -> missingAt(clientNode) == expected);
  }

  @Test
  void aReplicaThatHasLostItsKeysIsMissingUntilItHasCaughtUp() {
    assertMissingAtBothNodes(0);
    groups.wipe(shard);
    assertMissingAtBothNodes(1);
    groups.quorum(shard, true);
    catchUp();
    assertMissingAtBothNodes(0);
  }

  @Test
  void aReplicaOfWhichNothingIsKnownIsMissing() {
    assertEquals(1, missingAt(clientNode));
  }

  @Test
  void aNodeThatIsNoMemberYetCountsNoReplica() {
    assertMissingAtBothNodes(0);
    clientNode.members = List.of(answering("n1"));
    assertEquals(1, missingAt(clientNode));
    clientNode.members = List.of();
    assertEquals(1, missingAt(clientNode));
  }

  @Test
  void aReportFromBeforeItsNodeWasDownDoesNotCount() {
    assertMissingAtBothNodes(0);
    clientNode.members = List.of(member("n1", Cluster.Member.UNREACHABLE), answering("n2"));
    clientNode.shardClient().stats().tick();
    clientNode.members = List.of(answering("n1"), answering("n2"));
    assertEquals(1, missingAt(clientNode));
  }

  @Test
  void aReportFromBeforeAnUnansweredRequestDoesNotCount() {
    AtomicBoolean isDown = new AtomicBoolean();
    try (InMemoryGroups asking =
        new InMemoryGroups(
            groups,
            network ->
                (address, request, timeout) ->
                    (isDown.get() ? ShardTransport.NONE : network)
                        .send(address, request, timeout))) {
      asking.members = clientNode.members;
      asking.shardClient().stats().tick();
      await("the replica counts", () -> missingAt(asking) == 0);
      isDown.set(true);
      asking.shardClient().stats().tick();
      assertEquals(1, missingAt(asking));
    }
  }
}
