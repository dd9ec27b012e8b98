package io.raftkv.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.load.FreshnessProbe;
import io.raftkv.system.load.SteadyWriter;
import io.raftkv.system.network.Loopback;
import io.raftkv.system.network.NetworkNamespaces;
import io.raftkv.system.upgrade.EarlierBuild;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * One short case each of partition, failover, upgrade and access, on three nodes. Every run of CI
 * includes them, which {@code RunReport} checks. The longer tests of these subjects are in slices.
 */
@ResourceLock(value = NetworkNamespaces.LOCK, mode = ResourceAccessMode.READ)
final class GuaranteesIT {
  private static final String ELECTIONS = "--raft.election-timeout=1s";
  private static final String ADMIN_KEY = "rftkv_of-the-configuration-4711";

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void aPartitionCausesNoStaleReadAndNoLostWrite() throws IOException {
    ClusterProcesses cluster =
        clusters.open(NetworkNamespaces.open(), ELECTIONS, "--performance.write-timeout=3s");
    cluster.form(3);
    ClusterNode leader = cluster.awaitLeader();
    List<ClusterNode> others = cluster.without(leader);
    try (SteadyWriter writer = new SteadyWriter("key-", cluster.nodes());
        FreshnessProbe probe = new FreshnessProbe("fresh", others, List.of(leader), 2)) {
      writer.awaitAcknowledged(20);
      probe.awaitAnswered(leader, 20);
      cluster.isolate(leader, true, true, NetworkNamespaces.Loss.SILENCE);
      probe.awaitWrites(20); // through the new leader
      probe.awaitRefused(leader, 2);
      cluster.namespaces().heal();
      probe.awaitAnswered(leader, 20);
      probe.verify();
      verify(cluster, writer);
    }
  }

  @Test
  void aFailoverLosesNoWrite() throws IOException {
    ClusterProcesses cluster = clusters.form(3, ELECTIONS);
    try (SteadyWriter writer = new SteadyWriter("key-", cluster.nodes())) {
      writer.awaitAcknowledged(50);
      ClusterNode leader = cluster.awaitLeader();
      leader.kill();
      writer.awaitAcknowledged(50);
      writer.verifyAt(cluster.awaitLeader());
      leader.restart();
      cluster.awaitReady(cluster.nodes());
      verify(cluster, writer);
    }
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES) // may include the build
  void anUpgradeFromTheLastReleaseLosesNoWrite() throws Exception {
    Path earlier = EarlierBuild.of(EarlierBuild.chosen());
    ClusterProcesses cluster = clusters.open(new Loopback(), ELECTIONS);
    for (int i = 0; i < 3; i++) {
      cluster.add().install(earlier);
    }
    cluster.startAll();
    ClusterNode leader = cluster.awaitLeader();
    List<ClusterNode> order = new ArrayList<>(cluster.without(leader));
    order.add(leader);
    try (SteadyWriter writer = new SteadyWriter("key-", cluster.nodes())) {
      writer.awaitAcknowledged(20);
      for (ClusterNode node : order) {
        assertEquals(0, node.stop());
        node.install(Distribution.FOLDER);
        node.restart();
        cluster.awaitReady(cluster.nodes());
        useEveryNode(cluster, leader); // so that each version leads the other
        useEveryNode(cluster, node);
      }
      verify(cluster, writer);
    }
  }

  @Test
  void everyNodeLimitsAndRevokesAccess() throws IOException {
    ClusterProcesses cluster =
        clusters.form(
            3,
            ELECTIONS,
            "--auth.enabled",
            "--auth.jwt-secret=Zr8mS1xkTq3vWb6yNc0dLfHgPj5uAe2o",
            "--auth.admin-key=" + ADMIN_KEY,
            "--auth.admin-password=plover-candle-1871",
            "--raft.cluster-token=q7VdK2sXb9RwE4nGy6TzHc1MfJ8uLa3P");
    NodeClient admin = cluster.nodes().getFirst().client().with("X-API-Key", ADMIN_KEY);
    var key =
        expect(201, admin.post("/auth/api-keys", "{\"role\":\"write\",\"scopes\":[\"own\"]}"))
            .json();
    String secret = key.text("key");
    expect(201, admin.put("other", "x"));
    List<NodeClient> users =
        cluster.nodes().stream().map(n -> n.client().with("X-API-Key", secret)).toList();
    for (NodeClient user : users) {
      expect(201, user.put("own", "x"));
      assertEquals(List.of("own"), expect(200, user.get("/keys")).json().texts("keys"));
      expect(403, user.read("other"));
      expect(403, user.put("other", "x"));
      expect(403, user.get("/admin/backup"));
      expect(401, user.with().read("own"));
    }
    expect(204, admin.call("DELETE", "/auth/api-keys/" + key.text("id"), ""));
    for (NodeClient user : users) {
      expect(401, user.read("own"));
      expect(401, user.put("own", "y"));
    }
  }

  /** Gives a node the leadership, and then writes and reads at every node. */
  private static void useEveryNode(ClusterProcesses cluster, ClusterNode leader) {
    String target = "{\"target_node_id\":\"" + leader.name() + "\"}";
    Await.until(
        ClusterProcesses.AGREEMENT,
        leader + " leads",
        () -> leader.client().post("/cluster/leadership/transfer", target).status() == 200);
    for (ClusterNode node : cluster.nodes()) {
      try (FreshnessProbe probe = new FreshnessProbe("fresh", List.of(node), cluster.nodes(), 1)) {
        probe.awaitWrites(2);
        cluster.nodes().forEach(reader -> probe.awaitAnswered(reader, 2));
        probe.verify();
      }
    }
  }

  private static void verify(ClusterProcesses cluster, SteadyWriter writer) throws IOException {
    for (ClusterNode node : cluster.nodes()) {
      writer.verifyAt(node);
    }
    cluster.awaitSameContent(cluster.nodes());
  }

  private static NodeResponse expect(int status, NodeResponse response) {
    assertEquals(status, response.status(), response::toString);
    return response;
  }
}
