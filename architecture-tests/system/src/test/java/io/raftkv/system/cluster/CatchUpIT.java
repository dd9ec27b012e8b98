package io.raftkv.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.monitoring.Exposition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests a node that was down until the others had removed the entries that it lacks. All nodes keep
 * their values in value files.
 */
final class CatchUpIT {
  private static final int STREAMS = 6;
  private static final int KEYS = 300;
  private static final String VALUE = "v".repeat(40_000);

  @RegisterExtension final Clusters clusters = new Clusters();
  private ClusterProcesses cluster;
  private ClusterNode late;

  /** A revision of the key {@code past} that only the history in a snapshot has. */
  private long pastRevision;

  @BeforeEach
  void writeWhileOneNodeIsDown() throws IOException {
    cluster =
        clusters.form(
            3,
            "--storage.snapshot-every=300",
            "--storage.history-bytes=1000000",
            "--storage.disk-quota-bytes=50000000",
            "--wal.compaction-margin=10",
            "--wal.segment-size=1048576",
            "--wal.batch-size=1",
            "--raft.election-timeout=1s");
    write(0, 50);
    late = cluster.without(cluster.awaitLeader()).getFirst();
    late.kill();
    write(50, 2_400);
    pastRevision = cluster.awaitLeader().client().put("past", VALUE).revision();
    assertEquals(201, cluster.awaitLeader().client().put("past", "overwritten").status());
    assertEquals(200, cluster.awaitLeader().client().post("/admin/snapshot", "").status());
    write(2_400, 2_450);
  }

  /** Writes values with these numbers, mostly to existing keys, and deletes some keys. */
  private void write(int from, int to) throws IOException {
    List<ClusterNode> up = cluster.up();
    AtomicInteger next = new AtomicInteger(from);
    Queue<String> wrong = new ConcurrentLinkedQueue<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int stream = 0; stream < STREAMS; stream++) {
        NodeClient client = up.get(stream % up.size()).client();
        threads.execute(
            () -> {
              for (int i = next.getAndIncrement(); i < to; i = next.getAndIncrement()) {
                try {
                  String key = "k" + i % KEYS;
                  NodeResponse response =
                      i % 10 == 9 ? client.delete("k" + i * 41 % KEYS) : client.put(key, VALUE + i);
                  if (response.status() / 100 != 2) {
                    wrong.add(response.toString());
                  }
                } catch (IOException e) {
                  wrong.add(e.toString());
                }
              }
            });
      }
    }
    assertEquals(List.of(), List.copyOf(wrong));
    assertEquals(201, up.getFirst().client().call("PUT", "/keys/timed?ttl=1h", "x").status());
  }

  @Test
  void catchesUpByASnapshotDespiteBeingKilledMeanwhile() throws IOException {
    for (int millis : new int[] {0, 50, 200, 500}) {
      late.restart();
      Await.until(
          ClusterProcesses.START,
          late + " listens",
          () -> late.client().get("/health").status() == 200);
      Await.pass(Duration.ofMillis(millis));
      late.kill();
    }
    late.restart();
    cluster.awaitReady(List.of(late));
    cluster.awaitSameContent(cluster.nodes());
    assertTrue(
        late.log().contains("fetched a snapshot"), "no snapshot was fetched:\n" + late.logTail());
    assertCounted();
    assertEquals(VALUE, late.client().get("/keys/past?revision=" + pastRevision).body());
    NodeResponse ttl = late.client().get("/keys/timed/ttl");
    assertTrue(ttl.json().number("ttl_seconds") > 3_000, ttl::toString);
    assertServes();
  }

  /** Checks that the metrics count the removed entries and the installed snapshots. */
  private void assertCounted() throws IOException {
    for (ClusterNode node : cluster.without(late)) {
      Exposition metrics = Exposition.of(node.client().get("/metrics").body());
      assertTrue(metrics.sum("raftkv_wal_entries_compacted_total") > 0);
      assertTrue(metrics.sum("raftkv_compaction_duration_seconds_sum") > 0);
      assertTrue(metrics.sum("raftkv_history_evicted_revisions_total") > 0);
      assertTrue(metrics.sum("raftkv_history_evicted_age_seconds") > 0);
      assertTrue(node.log().contains("the history is full"), node::logTail);
    }
    Exposition metrics = Exposition.of(late.client().get("/metrics").body());
    double fetched =
        late.logOfLastStart().split("fetched a snapshot of", -1).length - 1.0; // this process
    assertEquals(fetched, metrics.sum("raftkv_raft_snapshot_install_duration_seconds_count"));
  }

  /** Checks that the late node forms a quorum with one other node, and survives a restart. */
  private void assertServes() throws IOException {
    cluster.without(late).getFirst().kill();
    cluster.awaitLeader();
    assertEquals(201, late.client().put("again", "x").status());
    late.kill();
    late.restart();
    cluster.awaitReady(List.of(late));
    assertEquals("x", late.client().read("again").body());
    cluster.without(late).getFirst().restart();
    cluster.awaitReady(cluster.nodes());
    cluster.awaitSameContent(cluster.nodes());
    for (ClusterNode node : cluster.nodes()) {
      assertEquals(VALUE, node.client().get("/keys/past?revision=" + pastRevision).body());
    }
  }
}
