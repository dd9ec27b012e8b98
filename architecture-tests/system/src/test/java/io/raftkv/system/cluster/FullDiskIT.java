package io.raftkv.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.system.network.Loopback;
import io.raftkv.testkit.LoopbackPort;
import io.raftkv.testkit.SmallDisk;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests a leader with a full disk. */
final class FullDiskIT {
  private static final int DISK_MIB = 128;
  private static final int FILL_MIB = 110;

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void aNodeWithoutHttpOutlivesItsFullDisk(@TempDir Path disk) throws Exception {
    String probes = "http://127.0.0.1:" + LoopbackPort.next();
    NodeClient node = new NodeClient(NodeClient.connections(), URI.create(probes));
    try (SmallDisk _ = SmallDisk.mount(disk, DISK_MIB);
        ServerProcess server =
            ServerProcess.launch(
                disk.resolve("data"),
                "--server.enable-http=false",
                "--server.enable-grpc=false",
                "--etcd.listen-urls=http://127.0.0.1:0",
                "--etcd.metrics-urls=" + probes,
                "--raft.enabled",
                "--raft.bootstrap",
                "--raft.raft-addr=127.0.0.1:" + LoopbackPort.next())) {
      Await.until(ClusterProcesses.AGREEMENT, "ready", () -> node.get("/readyz").status() == 200);
      Path fill = Files.write(disk.resolve("fill"), new byte[FILL_MIB << 20]);
      Await.until(ClusterProcesses.AGREEMENT, "full", () -> node.get("/readyz").status() == 503);
      server.runFor(Duration.ofSeconds(3)); // the threads of Ratis end meanwhile
      assertTrue(node.get("/health").body().contains("NOSPACE"));
      Files.delete(fill);
      Await.until(ClusterProcesses.AGREEMENT, "back", () -> node.get("/health").status() == 200);
      assertEquals(0, server.terminate());
    }
  }

  @Test
  void leavesTheClusterUntilThereIsRoomAgain() throws Exception {
    ClusterProcesses cluster = clusters.open(new Loopback());
    for (int i = 0; i < 3; i++) {
      cluster.add();
    }
    ClusterNode full = cluster.node("n3");
    try (SmallDisk _ = SmallDisk.mount(full.folder(), DISK_MIB)) {
      for (ClusterNode node : cluster.nodes()) {
        cluster.startAmong(node, cluster.nodes());
      }
      cluster.awaitReady(cluster.nodes());
      assertEquals(201, full.client().put("before", "1").status());
      ClusterNode other = cluster.node("n1");
      NodeResponse transferred =
          other.client().post("/cluster/leadership/transfer", "{\"target_node_id\":\"n3\"}");
      assertEquals(200, transferred.status(), transferred.toString());

      Path fill = full.folder().resolve("fill");
      Files.write(fill, new byte[FILL_MIB << 20]);
      Await.until(
          ClusterProcesses.AGREEMENT,
          "the full node says why it does not serve",
          () -> full.client().get("/ready").code().equals("disk_full"));
      Await.until(
          ClusterProcesses.AGREEMENT,
          "the other nodes accept writes",
          () -> other.client().put("meanwhile", "2").status() == 201);
      assertEquals("disk_full", full.client().read("before").code());
      assertEquals("disk_full", full.client().put("refused", "3").code());
      assertEquals("1", full.client().readStale("before").body());
      Await.until(
          ClusterProcesses.AGREEMENT,
          "the other nodes show the reason",
          () -> other.client().get("/cluster/nodes").body().contains("\"obstacle\":\"disk_full\""));

      Files.delete(fill);
      cluster.awaitReady(cluster.nodes());
      assertEquals("2", full.client().read("meanwhile").body());
      assertEquals(201, full.client().put("after", "4").status());
      assertTrue(full.log().contains("there is room again"), full.logTail());
      full.stop();
    }
  }
}
