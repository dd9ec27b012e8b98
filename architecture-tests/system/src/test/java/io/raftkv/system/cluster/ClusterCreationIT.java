package io.raftkv.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.FileDamage;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ToolRun;
import io.raftkv.system.load.SteadyWriter;
import io.raftkv.system.network.Loopback;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests how nodes form a cluster, and that nodes with other settings or data stay out of it. */
final class ClusterCreationIT {
  @RegisterExtension final Clusters clusters = new Clusters();
  @RegisterExtension final Clusters inProcess = Clusters.inProcess();

  private static void put(ClusterNode node, String key) throws IOException {
    NodeResponse response = node.client().put(key, "of " + key);
    assertEquals(201, response.status(), response::toString);
  }

  private static void assertHas(ClusterNode node, String key) throws IOException {
    NodeResponse response = node.client().read(key);
    assertEquals("of " + key, response.body(), response::toString);
  }

  @Test
  void twoOfThreeNodesFormAClusterAndTheThirdJoinsLater() throws IOException {
    ClusterProcesses cluster = clusters.open(new Loopback());
    ClusterNode first = cluster.add();
    ClusterNode second = cluster.add();
    ClusterNode late = cluster.add();
    cluster.startAmong(second, cluster.nodes());
    Await.until(
        ClusterProcesses.START,
        second + " serves, and is not ready",
        () -> second.client().get("/ready").status() == 503);
    cluster.startAmong(first, cluster.nodes());
    cluster.awaitReady(List.of(first, second));
    put(first, "early");
    cluster.startAmong(late, cluster.nodes());
    cluster.awaitReady(List.of(late));
    assertHas(late, "early");
    put(late, "of-late");
    assertHas(first, "of-late");
    cluster.awaitLeader();
    cluster.awaitSameContent(cluster.nodes());
  }

  @Test
  void fiveNodesServeWithoutTwoOfThem() throws IOException {
    ClusterProcesses cluster = inProcess.form(5, "--raft.election-timeout=1s");
    try (SteadyWriter writer =
        new SteadyWriter("five-", cluster.without(cluster.node("n4"), cluster.node("n5")))) {
      writer.awaitAcknowledged(30);
      cluster.node("n4").kill();
      cluster.node("n5").kill();
      writer.awaitAcknowledged(30);
      ClusterNode leader = cluster.awaitLeader();
      cluster.node("n4").restart();
      cluster.awaitReady(List.of(cluster.node("n4")));
      leader.kill();
      writer.awaitAcknowledged(30);
      cluster.node("n5").restart();
      leader.restart();
      cluster.awaitReady(cluster.nodes());
      writer.verifyAt(cluster.node("n5"));
      writer.verifyAt(leader);
    }
    cluster.awaitSameContent(cluster.nodes());
  }

  @Test
  void aNodeThatIsNotOnItsListOfMembersRefusesToStart() throws IOException {
    ClusterProcesses cluster = clusters.open(new Loopback());
    ClusterNode first = cluster.add();
    ClusterNode second = cluster.add();
    ClusterNode stranger = cluster.add("stranger");
    cluster.startAmong(stranger, List.of(first, second));
    assertNotEquals(0, stranger.exitCode());
    String said = stranger.logOfLastStart();
    assertTrue(said.contains("raft.initial_cluster") && said.contains("stranger"), said);
  }

  @Test
  void refusesANodeWithAnotherListOfMembers() throws IOException {
    ClusterProcesses cluster = clusters.form(3);
    put(cluster.node("n1"), "before");
    long term = cluster.awaitLeader().client().get("/cluster/leadership").json().number("term");
    ClusterNode fourth = cluster.add();
    cluster.startAmong(fourth, cluster.nodes());
    assertNotEquals(0, fourth.exitCode());
    String said = fourth.logOfLastStart();
    assertTrue(said.contains("cannot start") && said.contains("another cluster"), said);
    put(cluster.node("n2"), "after");
    List<ClusterNode> members = cluster.without(fourth);
    ClusterNode leader = cluster.awaitLeader(members);
    Fields leadership = leader.client().get("/cluster/leadership").json();
    assertEquals(term, leadership.number("term"), leadership::toString);
    assertEquals(3, leader.client().get("/cluster/nodes").json().number("count"));
    cluster.awaitSameContent(members);
  }

  @Test
  void refusesTheDataFolderOfAnotherCluster(@TempDir Path keys) throws IOException {
    ClusterProcesses other = clusters.open(new Loopback());
    ClusterNode stray = other.add();
    other.startFirst(stray);
    other.awaitReady(List.of(stray));
    put(stray, "of-the-other");
    assertEquals(0, stray.stop());

    ClusterProcesses cluster = clusters.form(3);
    put(cluster.node("n2"), "ours");
    ClusterNode victim = cluster.node("n1");
    assertEquals(0, victim.stop());
    victim.wipe();
    Files.move(stray.folder(), victim.folder());
    assertRefusedUnchanged(victim, victim.flags(), "another cluster");
    assertRefusedUnchanged(victim, flagsWithKey(victim, keys), "another cluster");
    assertHas(cluster.node("n3"), "ours");
    assertEquals(404, cluster.node("n3").client().read("of-the-other").status());
  }

  @Test
  void aNewNodeThatIsNotListedGetsNoKeyring(@TempDir Path keys) throws IOException {
    ClusterProcesses cluster = clusters.open(new Loopback());
    ClusterNode node = cluster.add();
    cluster.startAmong(node, List.of(cluster.add()));
    assertNotEquals(0, node.exitCode());

    assertRefusedUnchanged(node, flagsWithKey(node, keys), "does not name this node");
  }

  @Test
  void aFolderThatTheClusterRefusesIsNotEncrypted(@TempDir Path keys) throws IOException {
    ClusterProcesses cluster = clusters.form(3);
    ClusterNode member = cluster.node("n1");
    ClusterNode node = cluster.node("n3");
    put(member, "ours");
    String http = "http://" + member.addresses().httpAddress();
    Path backup = keys.resolve("backup");
    try (ServerClient client = new ServerClient(URI.create(http))) {
      Files.write(backup, client.download("/admin/backup"));
    }
    Path known = member.folder().resolve("data/member.properties");
    Await.until(
        ClusterProcesses.START,
        member + " knows the folder of " + node,
        () -> Files.readString(known).contains(node.name()));
    assertEquals(0, node.stop());
    List<String> listed = flagsWithKey(node, keys);
    List<String> rejoining = new ArrayList<>(listed);
    rejoining.add("--raft.join-addr=" + http);
    List<String> joining = new ArrayList<>(rejoining);
    joining.removeIf(flag -> flag.startsWith("--raft.initial-cluster"));

    node.wipe();
    Files.createDirectories(node.folder());
    assertRefusedUnchanged(node, listed, "lost_data");

    node.wipe();
    ToolRun.of("restore", "--from=" + backup, "--data-dir=" + node.folder().resolve("data"))
        .assertSucceeded();
    assertRefusedUnchanged(node, listed, "another cluster");
    assertRefusedUnchanged(node, rejoining, "has other data than this node");
    assertRefusedUnchanged(node, joining, "holds other data");
    joining.removeIf(flag -> flag.startsWith("--raft.join-addr"));
    assertRefusedUnchanged(node, joining, "data belong to no cluster yet");
  }

  private static List<String> flagsWithKey(ClusterNode node, Path keys) throws IOException {
    List<String> flags = new ArrayList<>(node.flags());
    flags.add("--encryption.key=file:" + Files.writeString(keys.resolve("key"), "17".repeat(32)));
    return flags;
  }

  private static void assertRefusedUnchanged(ClusterNode node, List<String> flags, String reason)
      throws IOException {
    Map<Path, ByteBuffer> before = FileDamage.contents(node.folder());
    node.start(flags);
    assertNotEquals(0, node.exitCode());
    assertTrue(node.logOfLastStart().contains(reason), node::logTail);
    assertEquals(before, FileDamage.contents(node.folder()));
  }
}
