package io.raftkv.system.backup;

import static io.raftkv.system.backup.LocalCluster.awaitContent;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.backup.LocalCluster.Content;
import io.raftkv.system.backup.LocalCluster.Node;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.InProcessServer;
import io.raftkv.system.harness.KvCliProcess;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ShardAdmin;
import io.raftkv.system.harness.ToolRun;
import io.raftkv.system.network.Loopback;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves data into a cluster and out of a cluster, with the real server and its tools. */
final class ClusterDataIT {
  private static final int KEYS = 20;
  private static final String[] ONCE = {"Idempotency-Key", "migrating/1"};

  @RegisterExtension static final Clusters CLUSTERS = Clusters.inProcess();

  @TempDir Path folder;

  private static void assertRefused(Executable start, String why) {
    String message = String.valueOf(assertThrows(IllegalStateException.class, start).getMessage());
    assertTrue(message.contains(why), message);
  }

  private static void put(ServerClient client, String key, String value, String... headers)
      throws IOException {
    ServerClient.Reply reply = client.put(key, value, headers);
    assertEquals(201, reply.status(), reply.text());
  }

  /** Writes keys with several versions, a deleted key, a time to live and an idempotent request. */
  private static void fill(ServerClient client) throws IOException {
    for (int i = 0; i < KEYS; i++) {
      put(client, "k" + i, "v" + i);
    }
    for (int i = 0; i < 3; i++) {
      put(client, "k0", "again " + i);
    }
    put(client, "session?ttl=1h", "s");
    assertEquals(204, client.call("DELETE", "/keys/k1", "").status());
    put(client, "once", "o", ONCE);
  }

  private static void addTwoNodes(LocalCluster cluster, Node first, Content content)
      throws IOException {
    String join = "--raft.join-addr=" + first.uri();
    Node second = cluster.start("b-" + first.name(), join);
    Node third = cluster.start("c-" + first.name(), join);
    awaitContent(content, first, second, third);
    put(third.client(), "from-the-third", "x");
    assertEquals("x", second.client().get("/keys/from-the-third").text());
    assertEquals("again 2", third.client().get("/keys/k0").text());
    assertEquals(404, third.client().get("/keys/k1").status());
    put(second.client(), "once", "o", ONCE); // a repeated request, which must not be applied again
    awaitContent(Content.of(first.client()), first, second, third);
    assertEquals(content.revision() + 1, Content.of(third.client()).revision());
  }

  @Test
  void aStandaloneServerBecomesACluster() throws Exception {
    try (LocalCluster cluster = LocalCluster.inProcess(folder)) {
      Path data = cluster.dataFolder("n1");
      Content content;
      try (InProcessServer standalone = InProcessServer.start(data);
          ServerClient client = new ServerClient(standalone.awaitReady())) {
        fill(client);
        content = Content.of(client);
        ToolRun.of("migrate", data.toString()).assertFailed("is in use by a running server");
        standalone.stop();
      }
      assertRefused(
          () -> cluster.start("n1", "--raft.bootstrap"),
          "holds the log of a standalone server; make it ready for a cluster with: raftkv migrate "
              + data);
      String out = ToolRun.of("migrate", data.toString()).assertSucceeded().out();
      assertTrue(out.contains("--raft.enabled --raft.bootstrap"), out);
      out = ToolRun.of("migrate", data.toString()).assertSucceeded().out();
      assertTrue(out.contains("There was no log to be moved"), out);

      Node first = cluster.start("n1", "--raft.bootstrap");
      addTwoNodes(cluster, first, content);
      ToolRun.of("migrate", data.toString()).assertFailed("belongs to a node of a cluster already");
      first.stop();
      assertUsableOnlyAsNode(data);
      Node again = cluster.start("n1", "--raft.bootstrap");
      assertEquals("again 2", again.client().get("/keys/k0").text());
    }
  }

  private static void assertUsableOnlyAsNode(Path data) throws Exception {
    assertRefused(
        () -> InProcessServer.start(data).close(),
        "belongs to a node of a cluster: start it with raft.enabled=true");
    String verified = ToolRun.of("verify", "--data-dir", data.toString()).assertSucceeded().out();
    assertTrue(verified.startsWith("node n1 of cluster "), verified);
    assertTrue(verified.contains("start: a server would continue from the snapshot of "), verified);
    assertTrue(verified.endsWith("\nsound\n"), verified);
    Path snapshot;
    try (Stream<Path> files = Files.list(data.resolve("snapshots"))) {
      snapshot = files.sorted().findFirst().orElseThrow();
    }
    String dumped = ToolRun.of("dump", "--from", snapshot.toString()).assertSucceeded().out();
    assertTrue(dumped.contains("key=\"k0\""), dumped);
    ToolRun.of("dump", "--data-dir", data.toString())
        .assertFailed("belongs to a node of a cluster");
    ToolRun.of("restore", "--from", snapshot.toString(), "--data-dir", data.toString())
        .assertFailed("is not empty");
  }

  @Test
  void aBackupOfAClusterBecomesAServerOrACluster() throws Exception {
    Path backup = folder.resolve("backup.rkv");
    Content content;
    try (LocalCluster cluster = LocalCluster.inProcess(folder)) {
      Node first = cluster.start("n1", "--raft.bootstrap");
      first.stop();
      first = cluster.start("n1"); // starts the second term
      fill(first.client());
      content = Content.of(first.client());
      Files.write(backup, first.client().download("/admin/backup"));
      first.stop();
    }
    Path standalone = folder.resolve("alone");
    ToolRun.of("restore", "--from", backup.toString(), "--data-dir", standalone.toString())
        .assertSucceeded();
    try (InProcessServer server = InProcessServer.start(standalone);
        ServerClient client = new ServerClient(server.awaitReady())) {
      var _ = content.restored(client);
      put(client, "after", "x");
    }
    try (LocalCluster cluster = LocalCluster.inProcess(folder)) {
      ToolRun.of(
              "restore",
              "--from",
              backup.toString(),
              "--data-dir",
              cluster.dataFolder("r1").toString())
          .assertSucceeded();
      Node first = cluster.start("r1", "--raft.bootstrap");
      addTwoNodes(cluster, first, content.restored(first.client()));
    }
  }

  @Test
  void aClusterThatLostItsQuorumIsRecoveredFromOneNode() throws Exception {
    Content content;
    try (LocalCluster cluster = LocalCluster.inProcess(folder)) {
      Node[] nodes = cluster.startTogether(List.of("n1", "n2", "n3"));
      fill(nodes[0].client());
      content = Content.of(nodes[0].client());
      awaitContent(content, nodes);
      ToolRun.of("recover", "--force-new-cluster", cluster.dataFolder("n3").toString())
          .assertFailed("is in use by a running server");
    }
    ClusterNode.delete(folder.resolve("n1"));
    ClusterNode.delete(folder.resolve("n2"));
    try (LocalCluster cluster = LocalCluster.inProcess(folder)) {
      String data = cluster.dataFolder("n3").toString();
      String dryRun =
          ToolRun.of("recover", "--force-new-cluster", "--dry-run", data).assertSucceeded().out();
      assertTrue(dryRun.endsWith("Nothing was changed\n"), dryRun);
      String recovered = ToolRun.of("recover", "--force-new-cluster", data).assertSucceeded().out();
      assertTrue(recovered.contains(" at revision " + content.revision() + " "), recovered);
      assertTrue(recovered.contains("Never start a node of the old cluster"), recovered);
      Node first = cluster.start("n3", "--raft.bootstrap");
      addTwoNodes(cluster, first, content.restored(first.client()));
      assertFalse(Files.exists(cluster.dataFolder("n1")));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeThatRestartsAloneGivesItsLogOnlyToAStaleBackup(boolean hasShards) throws Exception {
    ClusterProcesses cluster = CLUSTERS.open(new Loopback());
    cluster.form(3);
    ClusterNode node = cluster.nodes().getFirst();
    if (hasShards) {
      var _ = new ShardAdmin(node).split("s");
    }
    for (String key : List.of("a", "s")) {
      assertEquals(201, node.client().put(key, "in the log").status());
      assertEquals(200, node.client().read(key).status()); // the node learns of the commit
    }
    Path settings = node.folder().resolve("data/security-settings");
    Await.until(
        ClusterProcesses.AGREEMENT,
        "it has stored that the other members have no access control",
        () -> !Files.readString(settings).contains("members-pending"));
    for (ClusterNode one : cluster.nodes()) {
      one.kill();
    }
    node.restart();
    Await.until(
        ClusterProcesses.START,
        "it has no leader",
        () -> node.client().get("/ready").body().contains("no_leader"));
    Map<String, String> server = Map.of("RAFTKV_SERVER", node.addresses().httpAddress());
    Path file = Files.writeString(folder.resolve("nightly.rkv"), "earlier");

    var refused = KvCliProcess.run(folder, server, "", "backup", "--force", file.toString());
    assertTrue(refused.code() == 1 && refused.err().contains("--stale"), refused::toString);
    assertEquals("earlier", Files.readString(file));

    var saved =
        KvCliProcess.run(folder, server, "", "backup", "--force", "--stale", file.toString());
    assertTrue(saved.out().contains("because the node has no quorum"), saved::toString);
    assertEquals(
        Map.of("a", "in the log", "s", "in the log"),
        SavedState.of(Files.readAllBytes(file), folder.resolve("restored")).values());

    for (ClusterNode other : cluster.without(node)) {
      other.restart();
    }
    cluster.awaitReady(cluster.nodes());
    assertEquals(201, node.client().put("s2", "later").status());
    var _ = cluster.awaitSameContent(cluster.nodes());
  }
}
