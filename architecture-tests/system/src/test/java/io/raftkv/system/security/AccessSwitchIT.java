package io.raftkv.system.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.etcd.EtcdNodes;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.EventLines;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.load.AccessProbe;
import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Switches authentication on and off at a cluster whose configuration does not enable it, while
 * clients without credentials use all nodes.
 */
final class AccessSwitchIT {
  private static final int ROUNDS = 3;

  @RegisterExtension static final Clusters CLUSTERS = Clusters.inProcess();
  private static final HttpClient HTTP = NodeClient.connections();
  private static final Map<ClusterNode, NodeClient> ETCD = new HashMap<>();
  private static ClusterProcesses cluster;

  @BeforeAll
  static void form() throws IOException {
    EtcdNodes nodes = EtcdNodes.start(CLUSTERS, null);
    cluster = nodes.cluster();
    for (ClusterNode node : cluster.nodes()) {
      ETCD.put(node, new NodeClient(HTTP, nodes.address(node)));
    }
    ClusterNode any = cluster.nodes().getFirst();
    var _ = done(etcd(any, "auth/user/add", "{\"name\":\"root\",\"password\":\"r\"}"));
    var _ = done(etcd(any, "auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}"));
  }

  private static NodeResponse etcd(ClusterNode node, String method, String body, String... headers)
      throws IOException {
    return Objects.requireNonNull(ETCD.get(node)).call("POST", "/v3/" + method, body, headers);
  }

  private static NodeResponse done(NodeResponse response) {
    assertEquals(200, response.status(), response::toString);
    return response;
  }

  private static String text(String plain) {
    return "\"" + Base64.getEncoder().encodeToString(plain.getBytes(UTF_8)) + "\"";
  }

  /**
   * Returns the response of etcd's API with the status that our own API has for the same denial.
   */
  private static NodeResponse translated(NodeResponse response) {
    return response.body().contains("etcdserver: user name is empty")
        ? new NodeResponse(401, response.body(), response.headers())
        : response;
  }

  /** Lets clients without credentials use the node in every way, over both APIs. */
  private static void use(AccessProbe probe, ClusterNode node, String lease) {
    String key = "k-" + node;
    String range = "{\"key\":" + text("k") + ",\"range_end\":" + text("l") + "}";
    String put = "{\"key\":" + text(key) + ",\"value\":" + text("v") + "}";
    probe.call("read at " + node, () -> node.client().get("/keys?prefix=k"));
    probe.call("write at " + node, () -> node.client().put(key, "v"));
    probe.call(
        "transaction at " + node,
        () -> node.client().post("/txn", "{\"then\":[{\"op\":\"get\",\"key\":\"" + key + "\"}]}"));
    probe.call("backup at " + node, () -> node.client().get("/admin/backup"));
    probe.call("lease at " + node, () -> node.client().post("/leases/" + lease + "/renew", ""));
    probe.call("etcd's range at " + node, () -> translated(etcd(node, "kv/range", range)));
    probe.call("etcd's put at " + node, () -> translated(etcd(node, "kv/put", put)));
  }

  @Test
  void nobodyGetsPastTheSwitchAtAnyNode() throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      ClusterNode by = cluster.nodes().get(round % 3);
      String lease = by.client().post("/leases", "{\"ttl\":\"600s\"}").json().text("id");
      EventLines events = new EventLines();
      assertEquals(200, by.client().events("/watch?prefix=k", "", events).join());
      try (AccessProbe probe = new AccessProbe()) {
        cluster.nodes().forEach(node -> use(probe, node, lease));
        probe.awaitServed();
        var _ = done(etcd(by, "auth/enable", "{}"));
        probe.revoked();
        probe.verifyNoneServedSince();
      }
      awaitEnd(events);
      String token = "";
      for (ClusterNode node : cluster.nodes()) {
        NodeResponse login =
            done(etcd(node, "auth/authenticate", "{\"name\":\"root\",\"password\":\"r\"}"));
        token = login.json().text("token");
        for (ClusterNode other : cluster.nodes()) {
          assertEquals(200, as(other, token).read("k-" + node).status());
        }
      }
      var _ = done(etcd(by, "auth/disable", "{}", "Authorization", token));
      for (ClusterNode node : cluster.nodes()) {
        // A read waits for everything acknowledged before it, also if it brings an old token.
        assertEquals(200, as(node, token).read("k-" + node).status());
        assertEquals(200, node.client().read("k-" + node).status());
      }
    }
  }

  /** Waits for the end of a watch that was opened before authentication was enabled. */
  private static void awaitEnd(EventLines events) {
    EventLines.Event last = events.next(NodeClient.TIMEOUT);
    while (last != null && !last.equals(EventLines.Event.END)) {
      last = events.next(NodeClient.TIMEOUT);
    }
    assertEquals(EventLines.Event.END, last);
  }

  private static NodeClient as(ClusterNode node, String token) {
    return node.client().with("Authorization", "Bearer " + token);
  }

  /** Restarts one node alone, and checks what it answers to anonymous requests for its state. */
  private static void assertStatusWithoutAQuorum(int expected, ClusterNode node)
      throws IOException {
    restartAlone(node);
    NodeResponse backup = node.client().within(Duration.ofSeconds(40)).get("/admin/backup");
    List<NodeResponse> responses =
        List.of(
            node.client().get("/admin/top"),
            node.client().get("/cluster/shards"),
            node.client().post("/admin/debug?seconds=0", ""));
    NodeResponse stats = node.client().get("/stats");
    startOthers(node);
    assertTrue(backup.status() == 503 && backup.body().contains("--stale"), backup::toString);
    responses.forEach(response -> assertEquals(expected, response.status(), response::toString));
    assertEquals(expected == 200, stats.body().contains("state_hash"), stats::toString);
  }

  private static void restartAlone(ClusterNode node) throws IOException {
    for (ClusterNode one : cluster.nodes()) {
      one.kill();
    }
    node.restart();
    Await.until(ClusterProcesses.START, "it listens", () -> node.client().get("/").status() == 200);
  }

  private static void startOthers(ClusterNode node) throws IOException {
    for (ClusterNode other : cluster.without(node)) {
      other.restart();
    }
    for (ClusterNode one : cluster.nodes()) {
      Await.until(
          ClusterProcesses.START,
          one + " is ready",
          () -> one.client().get("/ready").status() == 200);
    }
  }

  @Test
  void aStaleBackupNeedsAnAdminWhomTheLogKnows() throws IOException {
    ClusterNode node = cluster.nodes().getFirst();
    var _ = done(etcd(node, "auth/enable", "{}"));
    String token =
        done(etcd(node, "auth/authenticate", "{\"name\":\"root\",\"password\":\"r\"}"))
            .json()
            .text("token");
    NodeClient anybody = node.client().within(Duration.ofSeconds(40));
    NodeClient root = anybody.with("Authorization", "Bearer " + token);
    var _ = done(root.get("/keys")); // the node learns of the commit
    restartAlone(node);
    NodeResponse refused = anybody.get("/admin/backup?consistency=stale");
    NodeResponse saved = root.get("/admin/backup?consistency=stale");
    startOthers(node);
    var _ = done(etcd(node, "auth/disable", "{}", "Authorization", token));
    assertEquals(401, refused.status(), refused::toString);
    assertEquals("false", done(saved).header("X-Raft-Quorum"));
  }

  @Test
  void theSwitchHoldsAfterARestartWithoutAQuorum() throws IOException {
    ClusterNode node = cluster.nodes().getFirst();
    // Only the log is to have the switch. The other test's backups may leave a snapshot with it.
    var _ = done(node.client().get("/keys"));
    var _ = done(node.client().post("/admin/snapshot", ""));
    var _ = done(etcd(node, "auth/enable", "{}"));
    String token =
        done(etcd(node, "auth/authenticate", "{\"name\":\"root\",\"password\":\"r\"}"))
            .json()
            .text("token");
    assertStatusWithoutAQuorum(503, node);
    var _ = done(etcd(node, "auth/disable", "{}", "Authorization", token));
    var _ = done(node.client().get("/keys"));
    assertStatusWithoutAQuorum(200, node);
  }
}
