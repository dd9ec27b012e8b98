package io.raftkv.system.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.harness.ShardAdmin;
import io.raftkv.system.load.AccessProbe;
import io.raftkv.system.load.SteadyWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the life of replicas on five nodes, of which three have each shard. */
@Timeout(value = 10, unit = TimeUnit.MINUTES) // each wait has a deadline of its own
final class ShardMembersIT {
  private static final String ADMIN_KEY = "rftkv_of-the-configuration-4711";
  private static final String API_KEY = "X-API-Key";

  @RegisterExtension static final Clusters CLUSTERS = new Clusters();
  @TempDir static Path folder;
  private static ClusterProcesses cluster;
  private ShardAdmin admin;

  @BeforeAll
  static void form() throws IOException {
    Path settings =
        Files.writeString(
            folder.resolve("kvstore.yaml"),
            """
            raft:
              cluster_token: q7VdK2sXb9RwE4nGy6TzHc1MfJ8uLa3P
            auth:
              enabled: true
              jwt_secret: Zr8mS1xkTq3vWb6yNc0dLfHgPj5uAe2o
              admin_key: %s
              admin_password: plover-candle-1871
            """
                .formatted(ADMIN_KEY));
    cluster =
        CLUSTERS.form(
            5,
            "--config=" + settings,
            "--shards.balance-every=0s",
            "--storage.snapshot-every=200",
            "--wal.batch-size=1", // so that each write is an entry
            "--wal.compaction-margin=10");
    cluster.nodes().forEach(node -> node.identify(API_KEY, ADMIN_KEY));
  }

  @BeforeEach
  void awaitHealthyNodes() throws IOException {
    for (ClusterNode node : cluster.nodes()) {
      if (!node.isRunning()) {
        node.restart();
      }
    }
    cluster.awaitReady(cluster.nodes());
    admin = new ShardAdmin(cluster.nodes().getFirst());
  }

  private List<ClusterNode> holders(long id) {
    return admin.nodes(id).stream().map(cluster::node).toList();
  }

  private List<ClusterNode> others(long id) {
    return cluster.without(holders(id).toArray(ClusterNode[]::new));
  }

  @Test
  void aReplicaMovesAndReturnsWithoutAFailedRequest() throws IOException {
    long id = admin.split("moved-");
    assertEquals(3, holders(id).size());
    for (int i = 0; i < 10; i++) { // fills segments of the log, so that snapshots replace them
      assertTrue(admin.node().client().put("moved-large", "x".repeat(500_000)).status() < 300);
    }
    try (SteadyWriter writer = new SteadyWriter("moved-", cluster.nodes())) {
      for (int i = 0; i < 8; i++) { // the log keeps its last thousand entries
        writer.awaitAcknowledged(200);
      }
      ClusterNode from = cluster.node(admin.leader(id));
      ClusterNode to = others(id).getFirst();
      admin.beginMove(id, from, to);
      admin.awaitFiles(id, cluster.nodes());
      admin.beginMove(id, to, from);
      admin.awaitFiles(id, cluster.nodes());
      writer.awaitAcknowledged(50);
      writer.verifyAt(from);
      writer.verifyAt(to);
      writer.verifyNoneFailed();
    }
  }

  /** The last quorum is the two replicas that replaced a dead and a wiped initial member. */
  @Test
  void aShardOutlivesItsInitialMembers() throws IOException {
    assertEquals(201, admin.node().client().put("kept-1", "before").status());
    long id = admin.beginSplit("kept-");
    List<ClusterNode> initialMembers = holders(id);
    ClusterNode dead = initialMembers.get(0);
    List<ClusterNode> others = others(id);
    dead.kill();
    admin = new ShardAdmin(others.get(0));
    admin.awaitStage(id, "serving");
    admin.beginMove(id, dead, others.get(1));
    awaitLogged(1, dead + " was removed from shard-" + id);

    ClusterNode wiped = initialMembers.get(1);
    wiped.kill();
    wiped.wipe();
    dead.restart();
    cluster.startJoining(wiped, admin.node());
    cluster.awaitReady(cluster.nodes());
    awaitLogged(1, wiped + " was removed from shard-" + id);
    awaitLogged(2, " is now a member of shard-" + id);
    admin.awaitFiles(id, cluster.nodes());

    initialMembers.get(2).kill();
    for (ClusterNode node : cluster.up()) {
      Await.until(
          ShardAdmin.CHANGE,
          node + " reads",
          () -> node.client().read("kept-1").body().equals("before"));
    }
  }

  private static void awaitLogged(int times, String text) {
    Await.until(
        ShardAdmin.CHANGE,
        text,
        () ->
            cluster.nodes().stream()
                    .flatMap(node -> node.log().lines())
                    .filter(line -> line.contains(text))
                    .count()
                >= times);
  }

  @Test
  void aKeptRangeHasItsOwnQuota() throws IOException {
    String kept = "{\"prefix\":\"small-\",\"quota_bytes\":100000,\"own_shard\":true}";
    admin.awaitStage(admin.begin("POST", "/together", kept).number("id"), "serving");
    String large = "x".repeat(200_000);
    for (ClusterNode node : cluster.nodes()) {
      Await.until(
          ClusterProcesses.AGREEMENT,
          node + " refuses",
          () -> node.client().put("small-" + UUID.randomUUID(), large).code().equals("store_full"));
    }
    assertEquals(201, admin.node().client().put("unlimited", large).status());
  }

  @Test
  void allNodesObeyARevocationInAllShards() throws IOException {
    for (long id : List.of(admin.beginSplit("k-a"), admin.beginSplit("k-b"))) {
      admin.awaitStage(id, "serving");
    }
    NodeClient root = admin.node().client();
    Fields key = root.post("/auth/api-keys", "{\"role\":\"write\"}").json();
    try (AccessProbe probe = new AccessProbe()) {
      for (ClusterNode node : cluster.nodes()) {
        NodeClient client = node.client().with(API_KEY, key.text("key"));
        for (String name : List.of("k-a", "k-b")) {
          probe.call("a write of " + name + " at " + node, () -> client.put(name, "v"));
          probe.call("a read of " + name + " at " + node, () -> client.read(name));
        }
        // Keys of its own, so that the transactions of the nodes are not in each other's way.
        String batch =
            """
    {"operations":[{"op":"put","key":"k-a%s","value":"v"},{"op":"delete","key":"k-b%s"}]}
    """
                .formatted(node, node);
        probe.call("a batch over both at " + node, () -> client.post("/batch", batch));
      }
      probe.awaitServed();
      NodeResponse revoked = root.call("DELETE", "/auth/api-keys/" + key.text("id"), "");
      assertTrue(revoked.status() < 300, revoked::toString);
      probe.revoked();
      probe.verifyNoneServedSince();
    }
  }
}
