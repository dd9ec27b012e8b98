package io.raftkv.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.load.SteadyWriter;
import io.raftkv.system.network.Loopback;
import io.raftkv.testkit.SmallDisk;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a leader whose disk hangs for a while without errors. */
final class HungDiskIT {
  private static final int DISK_MIB = 256;

  @RegisterExtension final Clusters clusters = new Clusters();

  private static double metric(ClusterNode node, String name) throws IOException {
    return node.client()
        .get("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
        .findFirst()
        .orElseThrow(() -> new AssertionError(name + " is not there"));
  }

  @Test
  void anotherNodeLeadsUntilTheDiskWorksAgain() throws Exception {
    ClusterProcesses cluster = clusters.open(new Loopback());
    for (int i = 0; i < 3; i++) {
      cluster.add();
    }
    ClusterNode hung = cluster.node("n3");
    try (SmallDisk disk =
        SmallDisk.mountImage(cluster.folder().resolve("disk.img"), hung.folder(), DISK_MIB)) {
      for (ClusterNode node : cluster.nodes()) {
        cluster.startAmong(node, cluster.nodes());
      }
      cluster.awaitReady(cluster.nodes());
      List<ClusterNode> others = cluster.without(hung);
      String to = "{\"target_node_id\":\"n3\"}";
      NodeResponse led = others.getFirst().client().post("/cluster/leadership/transfer", to);
      assertEquals(200, led.status(), led::toString);
      try (SteadyWriter writer = new SteadyWriter("hung-", others)) {
        writer.awaitAcknowledged(20);
        for (ClusterNode node : cluster.nodes()) {
          double syncs = metric(node, "raftkv_wal_fsync_duration_seconds_count");
          assertTrue(syncs >= 5, () -> node + " has counted " + syncs + " syncs");
          assertEquals(1, metric(node, "raftkv_ready"), node::toString);
        }
        disk.freeze();
        try {
          assertReportsItsDisk(hung);
          writer.awaitAcknowledged(100); // although the node was the leader
          ClusterNode leader = cluster.awaitLeader(others);
          assertNotEquals(hung, leader);
          Await.until(
              ClusterProcesses.AGREEMENT,
              "the others know that the node cannot lead",
              () -> leader.client().get("/cluster/nodes").body().contains("\"disk_stalled\""));
          assertEquals(
              "disk_stalled",
              hung.client().get("/ready").code(),
              "it must still say so as a follower");
        } finally {
          disk.thaw();
        }
        cluster.awaitReady(cluster.nodes());
        writer.verifyAt(hung);
        for (ClusterNode node : others) {
          assertFalse(
              node.log().contains("has lost the end of its log"),
              "the node must not have lost the end of its log");
        }
      }
      hung.stop();
    }
  }

  private static void assertReportsItsDisk(ClusterNode hung) throws Exception {
    Await.until(
        ClusterProcesses.AGREEMENT,
        "the node says why it should get no traffic",
        () -> hung.client().get("/ready").code().equals("disk_stalled"));
    assertEquals(200, hung.client().get("/health").status(), "a restart would not repair the disk");
    assertEquals(0, metric(hung, "raftkv_ready"));
    Await.until(
        ClusterProcesses.AGREEMENT,
        "the alarm",
        () -> metric(hung, "raftkv_alarm{code=\"disk_stalled\"}") == 1);
    assertEquals(1, metric(hung, "raftkv_healthy"));
  }
}
