package io.raftkv.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.FileSearch;
import io.raftkv.system.monitoring.Exposition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the log that a leader with many values keeps for a node that is down. */
final class LaggingNodeIT {
  private static final String MEGABYTE = "v".repeat(1_000_000);

  @RegisterExtension final Clusters clusters = Clusters.inProcess();

  @Test
  void aShortRestartNeedsNoSnapshotUnlessAnErasureDropsTheLog() throws IOException {
    ClusterProcesses cluster = clusters.form(3, "--storage.disk-quota-bytes=500000000");
    ClusterNode leader = cluster.awaitLeader();
    ClusterNode late = cluster.without(leader).getFirst();
    writeAndPurge(cluster, 80);
    Await.until(
        ClusterProcesses.AGREEMENT,
        "a short log",
        () -> metric(leader, "raftkv_raft_log_size_bytes") < 10e6);

    late.stop();
    assertEquals(201, leader.client().put("k", "a missed write").status());
    writeAndPurge(cluster, 10);
    ClusterNode other = cluster.without(leader, late).getFirst();
    Await.until(
        ClusterProcesses.AGREEMENT,
        "a follower drops the entry",
        () -> !isInLog(other, "a missed write"));
    assertEquals(0, snapshotsToCatchUp(cluster, late));

    late.stop();
    assertEquals(201, leader.client().put("k", "a leaked secret").status());
    assertTrue(isInLog(leader, "a leaked secret"));
    assertEquals(202, leader.client().post("/admin/erase", "").status());
    Await.until(
        ClusterProcesses.START,
        "the leader drops the entry",
        () -> !isInLog(leader, "a leaked secret"));
    assertEquals(1, snapshotsToCatchUp(cluster, late));
  }

  /** Fills segments, writes the entries that each log keeps, and replaces all snapshots. */
  private static void writeAndPurge(ClusterProcesses cluster, int megabytes) throws IOException {
    ClusterNode leader = cluster.awaitLeader();
    for (int i = 0; i < megabytes + RaftOptions.KEPT_ENTRIES; i++) {
      assertEquals(
          201,
          leader.client().put(megabytes + "-" + i, i < megabytes ? MEGABYTE : "small").status());
    }
    for (int i = 0; i < 2; i++) {
      assertEquals(201, leader.client().put("last", "small").status());
      cluster.awaitSameContent(cluster.up());
      for (ClusterNode node : cluster.up()) {
        assertEquals(200, node.client().post("/admin/snapshot", "").status());
      }
    }
  }

  private static double snapshotsToCatchUp(ClusterProcesses cluster, ClusterNode late)
      throws IOException {
    late.restart();
    cluster.awaitReady(List.of(late));
    cluster.awaitSameContent(cluster.nodes());
    return metric(late, "raftkv_raft_snapshot_install_duration_seconds_count");
  }

  private static boolean isInLog(ClusterNode node, String text) throws IOException {
    for (Path file : ClusterValuesIT.files(node, "")) {
      if (file.getFileName().toString().startsWith("log_") && FileSearch.contains(file, text)) {
        return true;
      }
    }
    return false;
  }

  private static double metric(ClusterNode node, String name) throws IOException {
    return Exposition.of(node.client().get("/metrics").body()).sum(name);
  }
}
