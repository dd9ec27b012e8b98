package io.raftkv.system.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.harness.ShardAdmin;
import io.raftkv.system.harness.Shell;
import io.raftkv.system.network.Loopback;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A user with a shard of its own, at a node without that shard, before and after a restore. */
final class TenantIT {
  private static final String ADMIN_KEY = "the-key-of-the-first-admin-of-this-test";
  private static final String PASSWORD = "password-of-acme";
  private static final String KEY = "{\"key\":\"aw==\"}"; // k

  @RegisterExtension static final Clusters CLUSTERS = Clusters.inProcess();

  private final HttpClient http = NodeClient.connections();

  @AfterEach
  void close() {
    http.shutdownNow();
  }

  /** Repeats a request until it succeeds, since a busy machine may cause elections. */
  private static Fields post(NodeClient client, String path, String body) {
    return Await.value(
        ShardAdmin.CHANGE,
        path,
        () -> {
          NodeResponse response = client.post(path, body);
          if (response.status() >= 300) {
            throw new IOException(response.toString());
          }
          return response.json();
        });
  }

  private static long revision(NodeClient client, String path, String body) throws IOException {
    return Long.parseLong(post(client, "/v3/" + path, body).object("header").text("revision"));
  }

  private NodeClient etcd(ClusterNode node) {
    return new NodeClient(http, URI.create("http://" + node.etcdAddress()));
  }

  private NodeClient login(ClusterNode node) throws IOException {
    Fields session =
        post(
            etcd(node),
            "/v3/auth/authenticate",
            "{\"name\":\"acme\",\"password\":\"" + PASSWORD + "\"}");
    return etcd(node).with("Authorization", session.text("token"));
  }

  private static String tool(int exitCode, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(Distribution.server("-Xmx256m"));
    command.addAll(List.of(arguments));
    Shell.Result result = Shell.run(command, "");
    assertEquals(exitCode, result.exitCode(), result.toString());
    return result.toString();
  }

  private static String data(ClusterNode node) {
    return node.folder().resolve("data").toString();
  }

  @Test
  @Timeout(600)
  void aTenantHasItsOwnRevisionsAndComesBackFromABackup() throws Exception {
    ClusterProcesses cluster =
        CLUSTERS.open(
            new Loopback(),
            "--shards.replicas=2",
            "--shards.balance-every=0s",
            "--auth.enabled=true",
            "--auth.admin-key=" + ADMIN_KEY,
            "--auth.jwt-secret=" + "0123456789abcdef".repeat(3));
    for (int i = 0; i < 3; i++) {
      ClusterNode node = cluster.add();
      node.serveEtcd();
      node.identify("X-API-Key", ADMIN_KEY);
    }
    cluster.startAll();
    ShardAdmin admin = new ShardAdmin(cluster.node("n1"));
    post(
        admin.node().client(),
        "/auth/users",
        "{\"username\":\"acme\",\"role\":\"write\",\"root\":\"acme/\",\"password\":\""
            + PASSWORD
            + "\"}");
    long id = admin.split("acme/");
    List<String> holders = admin.nodes(id);
    ClusterNode far =
        cluster.nodes().stream()
            .filter(node -> !holders.contains(node.name()))
            .findFirst()
            .orElseThrow();
    new ShardAdmin(far).awaitStage(id, "serving");
    NodeClient tenant = login(far);
    assertOwnRevisions(tenant, etcd(far).with("X-API-Key", ADMIN_KEY));
    assertEquals(403, tenant.post("/v3/maintenance/defragment", "{}").status());

    Path backup = cluster.folder().resolve("backup.rkv");
    HttpRequest download =
        HttpRequest.newBuilder(
                URI.create("http://" + far.addresses().httpAddress() + "/admin/backup"))
            .header("X-API-Key", ADMIN_KEY)
            .build();
    assertEquals(200, http.send(download, HttpResponse.BodyHandlers.ofFile(backup)).statusCode());
    for (ClusterNode node : cluster.nodes()) {
      node.kill();
    }
    assertToolsMissTheShard(far, cluster.folder().resolve("rescued.rkv"));
    assertTrue(tool(0, "drill", "--from=" + backup).contains("2 keys at revision"));
    restoreAll(cluster, backup);
    assertEquals(holders, admin.nodes(id));
    NodeClient again = login(far);
    assertEquals("1", post(again, "/v3/kv/range", KEY).text("count"));
    assertEquals(401, tenant.post("/v3/kv/put", KEY).status());
    assertTrue(revision(again, "kv/put", "{\"key\":\"bA==\"}") > 1_000_000, "revisions leap");
    again.post("/v3/lease/revoke", "{\"ID\":7}");
    Await.until(
        ShardAdmin.CHANGE,
        "the key ends with its lease",
        () -> !post(again, "/v3/kv/range", KEY).has("kvs"));
    assertLeasesFillTheQuota(again, admin.node().client());
  }

  /** The root lies in two groups, whose revisions are far apart, which merge afterwards. */
  @Test
  @Timeout(600)
  void aRootThatIsGivenOutAgainHasNoPastInAnyShard() throws Exception {
    ClusterProcesses cluster =
        CLUSTERS.open(
            new Loopback(),
            "--shards.balance-every=0s",
            "--auth.enabled=true",
            "--auth.admin-key=" + ADMIN_KEY,
            "--auth.jwt-secret=a-guessable-one");
    cluster.add().identify("X-API-Key", ADMIN_KEY);
    cluster.startAll();
    ShardAdmin admin = new ShardAdmin(cluster.node("n1"));
    NodeClient root = admin.node().client();
    long shard = admin.split("acme/m/");
    for (int i = 0; i < 30; i++) {
      assertEquals(2, root.put("acme/a", "former").status() / 100);
    }
    assertEquals(201, root.put("acme/m/k", "former").status());
    String then = root.get("/time").json().text("time");
    assertEquals(204, root.delete("acme/a").status());
    assertEquals(204, root.delete("acme/m/k").status());

    String user = "{\"username\":\"acme\",\"password\":\"" + PASSWORD + "\"";
    post(root, "/auth/users", user + ",\"role\":\"write\",\"root\":\"acme/\"}");
    NodeClient anybody =
        new NodeClient(http, URI.create("http://" + admin.node().addresses().httpAddress()));
    NodeClient tenant =
        anybody.with(
            "Authorization", "Bearer " + post(anybody, "/auth/login", user + "}").text("token"));
    assertEquals(201, tenant.put("m/k", "own").status());
    var _ = admin.begin("DELETE", "/" + shard, "");
    admin.awaitStage(shard, "ended");

    for (String path :
        List.of(
            "/history/%sa?value_encoding=text",
            "/history/%sm/k?value_encoding=text",
            "/keys/%sa?at=" + then,
            "/keys/%sm/k?at=" + then,
            "/keys?prefix=%s&values=true&value_encoding=text&at=" + then)) {
      assertTrue(root.get(path.formatted("acme/")).body().contains("former"), path);
      NodeResponse seen = tenant.get(path.formatted(""));
      assertTrue(seen.status() == 200 || seen.status() == 404, seen.toString());
      assertFalse(seen.body().contains("former"), seen.toString());
    }
    assertTrue(tenant.get("/history/m/k?value_encoding=text").body().contains("own"));
  }

  private void restoreAll(ClusterProcesses cluster, Path backup) throws Exception {
    for (ClusterNode node : cluster.nodes()) {
      node.wipe();
      tool(
          0,
          "restore",
          "--from=" + backup,
          "--data-dir=" + data(node),
          "--node-id=" + node.name(),
          "--initial-cluster=" + ClusterProcesses.initialCluster(cluster.nodes()));
    }
    cluster.startAll();
  }

  /** The leases are in the first group, and the shard's group must leave room for them. */
  private static void assertLeasesFillTheQuota(NodeClient tenant, NodeClient admin)
      throws IOException {
    post(admin, "/cluster/shards/together", "{\"prefix\":\"acme/\",\"quota_bytes\":4000}");
    Await.until(
        ShardAdmin.CHANGE,
        "leases are refused",
        () -> tenant.post("/v3/lease/grant", "{\"TTL\":3600}").body().contains("space exceeded"));
    String put = "{\"key\":\"bQ==\",\"value\":\"" + "AAAA".repeat(500) + "\"}";
    Await.until(
        ShardAdmin.CHANGE,
        "keys are refused",
        () -> {
          tenant.post("/v3/kv/deleterange", "{\"key\":\"bQ==\"}");
          return tenant.post("/v3/kv/put", put).body().contains("space exceeded");
        });
    Fields status = post(tenant, "/v3/maintenance/status", "{}");
    assertEquals("4000", status.text("dbSizeQuota"));
    assertEquals("1", status.text("raftIndex"));
  }

  private static void assertOwnRevisions(NodeClient tenant, NodeClient admin) throws IOException {
    long first = 0;
    for (int i = 0; i < 30; i++) {
      first = revision(admin, "kv/put", KEY);
    }
    long before = revision(tenant, "kv/put", KEY);
    assertTrue(before < first);
    assertEquals(before, revision(tenant, "lease/grant", "{\"ID\":7,\"TTL\":3600}"));
    long own = revision(tenant, "kv/put", "{\"key\":\"aw==\",\"lease\":7}");
    for (String path : List.of("maintenance/status", "maintenance/hash", "kv/txn")) {
      assertEquals(own, revision(tenant, path, "{}"), path);
    }
    assertEquals(own, revision(tenant, "kv/range", "{\"key\":\"bA==\",\"range_end\":\"aw==\"}"));
    String past = "{\"key\":\"aw==\",\"revision\":" + before + "}";
    assertEquals(first, revision(admin, "kv/compaction", "{\"revision\":" + own + "}"));
    assertEquals(own, revision(tenant, "kv/range", past));
    assertEquals(own, revision(tenant, "kv/compaction", "{\"revision\":" + own + "}"));
    assertTrue(tenant.post("/v3/kv/range", past).body().contains("compacted"));
  }

  private static void assertToolsMissTheShard(ClusterNode far, Path rescued) throws IOException {
    String raft = "--raft-dir=" + far.folder().resolve("raft");
    assertTrue(tool(0, "verify", "--data-dir=" + data(far), raft).contains("not on this node"));
    assertTrue(
        tool(1, "recover", "--to-backup=" + rescued, data(far), raft)
            .contains("of shard 1, which was on"));
    assertFalse(Files.exists(rescued));
  }
}
