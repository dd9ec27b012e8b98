package io.raftkv.system.cluster;

import static io.raftkv.system.harness.ClusterProcesses.AGREEMENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.system.harness.Shell;
import io.raftkv.system.harness.SickMachine;
import io.raftkv.system.load.SteadyWriter;
import io.raftkv.system.network.Loopback;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests nodes that half work: slow and failing syncs, a closed port, and a log that nobody reads.
 */
final class SickNodesIT {
  @RegisterExtension final Clusters clusters = new Clusters();
  @TempDir Path folder;

  private final Map<ClusterNode, SickMachine> disks = new HashMap<>();

  private ClusterProcesses startThree(String... flags) throws IOException {
    ClusterProcesses cluster = clusters.open(new Loopback(), flags);
    for (int i = 0; i < 3; i++) {
      ClusterNode node = cluster.add();
      disks.put(node, new SickMachine(folder.resolve(node.name())));
      node.environment(diskOf(node).environment());
    }
    cluster.startAll();
    cluster.awaitReady(cluster.nodes());
    return cluster;
  }

  private SickMachine diskOf(ClusterNode node) {
    return Objects.requireNonNull(disks.get(node));
  }

  private static boolean namesSlowNode(ClusterNode asked) throws IOException {
    return asked.client().get("/cluster/nodes").body().contains("syncs of the log took");
  }

  @Test
  void aSlowLeaderHandsOverAndItsAlarmEndsAfterTheRepair() throws Exception {
    ClusterProcesses cluster = startThree();
    ClusterNode slow = cluster.awaitLeader();
    List<ClusterNode> others = cluster.without(slow);
    try (SteadyWriter writer = new SteadyWriter("slow-", others)) {
      writer.awaitAcknowledged(20);
      diskOf(slow).slowDown(Duration.ofMillis(600));

      Await.until(AGREEMENT, "another node leads", () -> others.contains(cluster.leaderNow()));
      Await.until(AGREEMENT, "the status names the cause", () -> namesSlowNode(others.getFirst()));
      writer.awaitAcknowledged(100);

      diskOf(slow).repair();
      Await.until(AGREEMENT.multipliedBy(3), "the alarm ends", () -> !namesSlowNode(slow));
      writer.verifyAt(slow);
    }
  }

  /** Such a leader resigns before it serves, and its timer then ends before those of the others. */
  @Test
  void aSlowNodeThatHasWonAnElectionLeavesTheNextToTheOthers() throws Exception {
    ClusterProcesses cluster = startThree();
    ClusterNode leader = cluster.awaitLeader();
    ClusterNode slow = cluster.without(leader).getFirst();
    int before = slow.log().length();
    diskOf(slow).slowDown(Duration.ofMillis(800));
    String target = "{\"target_node_id\":\"" + slow.name() + "\"}";
    var _ = leader.client().post("/cluster/leadership/transfer", target);
    Await.until(AGREEMENT, "it resigns", () -> slow.log().contains("resigned as the leader"));

    List<ClusterNode> others = cluster.without(slow);
    Await.until(AGREEMENT, "another node leads", () -> others.contains(cluster.leaderNow()));

    String won = slow.name() + " leads in term";
    assertEquals(
        1,
        slow.log().substring(before).lines().filter(line -> line.contains(won)).count(),
        slow::logTail);
  }

  @Test
  void membersRecoverFromAFailedSyncAndExitIfAllSyncsFail() throws Exception {
    ClusterProcesses cluster = startThree();
    try (SteadyWriter writer = new SteadyWriter("failed-", cluster.nodes())) {
      writer.awaitAcknowledged(20);
      for (ClusterNode node : cluster.nodes()) {
        diskOf(node).failNextSync();
      }
      Await.until(
          AGREEMENT,
          "all syncs fail",
          () -> disks.values().stream().allMatch(SickMachine::hasFailed));
      writer.awaitAcknowledged(50);
      cluster.awaitReady(cluster.nodes());
      assertEquals(cluster.nodes(), cluster.up());

      ClusterNode broken = cluster.awaitLeader();
      diskOf(broken).failAllSyncs();
      assertEquals(1, broken.exitCode());
      assertTrue(broken.log().contains("only a restart helps (log_failed)"), broken::logTail);
      writer.awaitAcknowledged(50);

      diskOf(broken).repair();
      broken.restart();
      cluster.awaitReady(cluster.nodes());
      writer.verifyAt(broken);
    }
  }

  @Test
  void aLeaderWhoseLogFailsIsReplacedBeforeAnyTimeoutCouldEnd() throws Exception {
    Duration timeout = Duration.ofSeconds(20);
    ClusterProcesses cluster = startThree("--raft.heartbeat-timeout=" + timeout.toSeconds() + "s");
    ClusterNode broken = cluster.awaitLeader();
    List<ClusterNode> others = cluster.without(broken);
    try (SteadyWriter writer = new SteadyWriter("failed-", others)) {
      writer.awaitAcknowledged(20);

      diskOf(broken).failNextLogSync();

      Await.until(
          timeout.dividedBy(2), "another node leads", () -> others.contains(cluster.leaderNow()));
      writer.awaitAcknowledged(20);
      cluster.awaitReady(cluster.nodes());
      assertFalse(broken.log().contains("shutdown timeout"), broken::logTail);

      diskOf(broken).hangAfterFailedSync();
      Await.until(AGREEMENT, "the alarm", () -> namesStalledLog(others.getFirst()));
      diskOf(broken).repair();
      Await.until(AGREEMENT, "the end of the alarm", () -> !namesStalledLog(others.getFirst()));
      writer.verifyAt(broken);
    }
  }

  private static boolean namesStalledLog(ClusterNode asked) throws IOException {
    return asked.client().get("/cluster/nodes").body().contains("has taken no writes for");
  }

  @Test
  void aNodeThatTakesNoCallsBlamesItsOwnNetwork() throws Exception {
    ClusterProcesses cluster = startThree();
    ClusterNode leader = cluster.awaitLeader();
    ClusterNode deaf = cluster.without(leader).getFirst();
    List<String> usual = deaf.flags();
    List<String> elsewhere = new ArrayList<>(usual);
    elsewhere.add("--raft.listen-addrs=127.0.0.1:" + LoopbackPort.next());
    deaf.stop();
    deaf.start(elsewhere);

    Await.until(
        ClusterProcesses.START,
        "the leader knows the alarm",
        () -> leader.client().get("/cluster/nodes").body().contains("\"cut_off\""));
    assertEquals("cut_off", deaf.client().get("/ready").code());

    deaf.stop();
    deaf.start(usual);
    cluster.awaitReady(cluster.nodes());
  }

  @Test
  void aStandaloneServerExitsAfterAFailedSyncAndKeepsItsKeys() throws Exception {
    SickMachine disk = new SickMachine(folder.resolve("disk"));
    Path data = folder.resolve("data");
    try (ServerProcess server = ServerProcess.launch(data, disk.environment());
        ServerClient client = new ServerClient(server.awaitReady())) {
      assertEquals(201, client.put("kept", "1").status());
      disk.failAllSyncs();
      assertNotEquals(201, client.put("unknown", "1").status());
      assertEquals(1, server.exitCode());
    }
    try (ServerProcess server = ServerProcess.launch(data);
        ServerClient client = new ServerClient(server.awaitReady())) {
      assertEquals("1", client.get("/keys/kept").text());
    }
  }

  @Test
  void aServerWhoseLogNobodyReadsServesAndStops() throws Exception {
    Path pipe = folder.resolve("pipe");
    Shell.expect("mkfifo", pipe.toString());
    try (RandomAccessFile reader = new RandomAccessFile(pipe.toFile(), "rw");
        ServerProcess server =
            ServerProcess.launch(
                folder.resolve("data"),
                "--observability.log-level=debug",
                "--observability.log-outputs=stdout," + pipe)) {
      URI address = server.awaitReady();
      try (ServerClient client = new ServerClient(address)) {
        Await.until(
            ClusterProcesses.START,
            "the alarm",
            () -> {
              for (int i = 0; i < 100; i++) {
                assertEquals(201, client.put("k", "v").status());
              }
              return isBlocked(client);
            });

        byte[] lines = new byte[1 << 16];
        Await.until(
            AGREEMENT,
            "the end of the alarm",
            () -> {
              assertEquals(201, client.put("k", "v").status()); // so that there is a line to read
              return reader.read(lines) > 0 && !isBlocked(client);
            });
        for (int i = 0; i < 1_000; i++) {
          assertEquals(201, client.put("k", "v").status());
        }
      }
      assertEquals(0, server.terminate());
    }
  }

  private static boolean isBlocked(ServerClient client) throws IOException {
    return client.get("/metrics").text().contains("raftkv_alarm{code=\"log_blocked\"} 1");
  }

  @Test
  void aHostNameWithoutAnAddressIsNoError() throws Exception {
    List<String> command = new ArrayList<>(List.of("unshare", "--uts", "--net"));
    command.addAll(List.of("sh", "-c", "hostname no-such-host && exec \"$@\"", "sh"));
    command.addAll(Distribution.server());
    command.addAll(List.of("verify", "--data-dir", folder.resolve("none").toString()));
    try (ServerProcess tool = ServerProcess.run(command, Map.of())) {
      assertNotEquals(0, tool.exitCode());
      assertTrue(tool.err().contains(folder.resolve("none").toString()), tool.err());
      assertFalse((tool.out() + tool.err()).contains("UnknownHostException"), tool.err());
    }
  }
}
