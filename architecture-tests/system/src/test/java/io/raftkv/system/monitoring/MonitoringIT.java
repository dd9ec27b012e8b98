package io.raftkv.system.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvClientBuilder;
import io.raftkv.client.TlsOptions;
import io.raftkv.client.WatchHandle;
import io.raftkv.client.WatchListener;
import io.raftkv.client.WatchQuery;
import io.raftkv.client.WatchSignal;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.ClusterTls;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.monitoring.MonitoringFiles.Query;
import io.raftkv.system.monitoring.SeriesTable.Row;
import io.raftkv.system.monitoring.SeriesTable.Where;
import io.raftkv.system.network.Loopback;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the metrics of a cluster with TLS and of a standalone server with access control, which a
 * real Prometheus evaluates. Only the standalone server has values on disk.
 */
final class MonitoringIT {
  private static final String ADMIN_KEY = "rftkv_of-the-tests-of-metrics";
  private static final int SEGMENT_BYTES = 1 << 20;
  private static final String VALUE = "v".repeat(50_000);

  /**
   * The series that change only after a fault; CatchUpIT and ConnectionMonitorTest test two of
   * them.
   */
  private static final Set<String> UNCHANGED =
      Set.of(
          // These need responses that are not read; ResponseBudgetTest and LargeResponsesTest have
          // some.
          "raftkv_response_memory_bytes",
          "raftkv_responses_refused_total",
          "raftkv_responses_dropped_total",
          // These need an overload; AdmissionMetersTest has one.
          "raftkv_admission_refused_total",
          "raftkv_admission_waiting_bytes",
          "raftkv_cpu_shortage",
          // These need values on disk; ValuesOnDiskIT and ValueFilesTest have some.
          "raftkv_value_files_bytes",
          "raftkv_value_reads_total",
          "raftkv_value_read_failures_total",
          "raftkv_value_moved_bytes_total",
          "raftkv_value_scrub_reads_total",
          "raftkv_value_scrub_damaged",
          "raftkv_value_repairs_total",
          // ClusterValuesIT has an erasure, and DiskFullIT a low disk.
          "raftkv_value_erasure_timestamp_seconds",
          "raftkv_disk_reserve_reached",
          // These need a full history; CatchUpIT has one.
          "raftkv_history_evicted_revisions_total",
          "raftkv_history_evicted_age_seconds",
          "raftkv_standby_lag_seconds", // StandbyIT has a standby
          "raftkv_alarm",
          "raftkv_log_lines_dropped_total", // QueuedAppenderTest drops some
          "raftkv_connections_excess_total",
          "raftkv_raft_state_mismatches",
          "raftkv_raft_clock_ahead_seconds",
          "raftkv_raft_snapshot_install_duration_seconds");

  /** The series that change only in a cluster that writes more entries; CatchUpIT tests them. */
  private static final Set<String> UNCHANGED_IN_A_CLUSTER =
      Set.of("raftkv_compaction_duration_seconds", "raftkv_wal_entries_compacted_total");

  /** The alerts that depend on the disk and the speed of the tests' machine. */
  private static final Set<String> MACHINE_ALERTS =
      Set.of(
          "DiskReserveReached",
          "DiskSpaceCritical",
          "DiskSpaceWarning",
          "HighReadLatency",
          "HighWriteLatency",
          "SlowDisk");

  @RegisterExtension static final Clusters CLUSTERS = new Clusters();
  @TempDir static Path folder;
  private static ClusterTls tls;
  private static ClusterProcesses cluster;
  private static ClusterNode alone;

  @BeforeAll
  static void start() throws IOException {
    tls = new ClusterTls(folder.resolve("tls"));
    Path backups = Files.createDirectory(folder.resolve("backups"));
    Path keys = Files.writeString(folder.resolve("keys"), "ab".repeat(32));
    cluster =
        CLUSTERS.open(
            new Loopback(),
            tls,
            "--cache.max-size=5",
            "--storage.disk-quota-bytes=0",
            "--encryption.key=file:" + keys,
            "--backup.continuous=true",
            "--backup.to=" + backups);
    ClusterProcesses single =
        CLUSTERS.open(
            new Loopback(),
            "--auth.enabled=true",
            "--auth.jwt-secret=Zr8mS1xkTq3vWb6yNc0dLfHgPj5uAe2o",
            "--auth.admin-key=" + ADMIN_KEY,
            "--observability.metrics-auth=true",
            "--cache.max-size=5",
            "--storage.disk-quota-bytes=1000000000",
            "--wal.segment-size=" + SEGMENT_BYTES,
            "--wal.compaction-margin=0");
    alone = single.add("alone");
    single.startAlone(alone);
    cluster.form(3);
    single.awaitReady(List.of(alone));
  }

  private static Exposition scrape(ClusterNode node) throws IOException {
    // Prometheus has no setting for a header with an API key.
    NodeResponse response =
        node.client().with("Authorization", "Bearer " + ADMIN_KEY).get("/metrics");
    assertEquals(200, response.status(), response::toString);
    return Exposition.of(response.body());
  }

  private static void expect(int status, NodeResponse response) {
    assertEquals(status, response.status(), response::toString);
  }

  /** Calls each operation over HTTP, and writes enough for several log segments. */
  private static void work(NodeClient client) throws IOException {
    for (int i = 0; i < 60; i++) {
      expect(201, client.put("k" + i % 20, VALUE));
      expect(200, client.read("k" + i % 20));
      expect(200, client.read("k" + i % 20));
    }
    expect(204, client.delete("k0"));
    expect(404, client.read("k0"));
    expect(200, client.get("/keys?prefix=k"));
    expect(200, client.call("PUT", "/keys/k1/ttl?ttl=1h", ""));
    String put = "{\"op\":\"put\",\"key\":\"b\",\"value\":\"1\"}";
    expect(200, client.post("/batch", "{\"operations\":[" + put + "]}"));
    expect(200, client.post("/txn", "{\"then\":[" + put + "]}"));
    lease(client, "7", "1h"); // stays
    lease(client, "8", "1s"); // ends, since nobody renews it again
    Await.until(
        ClusterProcesses.AGREEMENT,
        "the end of a lease",
        () -> client.get("/leases/8").status() == 404);
    expect(200, client.post("/admin/snapshot", ""));
  }

  /** Creates a lease if it does not exist, and renews it. */
  private static void lease(NodeClient client, String id, String ttl) throws IOException {
    NodeResponse created =
        client.post("/leases", "{\"ttl\":\"" + ttl + "\",\"id\":\"" + id + "\"}");
    assertTrue(Set.of(201, 409).contains(created.status()), created::toString);
    expect(200, client.post("/leases/" + id + "/renew", ""));
  }

  /** Opens two watches, closes one, writes over gRPC, and returns the metrics at that time. */
  private static Exposition watched(ClusterNode node, RaftKvClientBuilder settings)
      throws IOException {
    WatchListener deaf =
        new WatchListener() {
          @Override
          public void changes(WatchSignal.Changes changes) {
            // only the metrics count
          }
        };
    try (RaftKvClient client = settings.endpoints(node.addresses().grpcAddress()).build();
        WatchHandle watch = client.watch(WatchQuery.prefix("w"), deaf)) {
      var _ = watch.opened().join();
      try (WatchHandle brief = client.watch(WatchQuery.prefix("w"), deaf)) {
        var _ = brief.opened().join();
        var _ = client.put("watched", "x");
      }
      return Await.value(
          ClusterProcesses.AGREEMENT,
          "a watch that ended, and one that is open",
          () -> {
            Exposition now = scrape(node);
            return now.sum("kvstore_watch_ended_total") > 0
                    && now.sum("kvstore_watch_events_total") > 0
                    && now.sum("raftkv_disk_free_bytes") > 0
                ? now
                : null;
          });
    }
  }

  private static void assertChanged(
      List<Row> rows, List<Exposition> nodes, Set<String> exceptions) {
    List<String> unchanged = new ArrayList<>();
    for (Row row : rows) {
      boolean changed = nodes.stream().anyMatch(node -> node.measure(row.name()) > 0);
      if (!changed && !exceptions.contains(row.name())) {
        unchanged.add(row.name());
      }
    }
    assertEquals(List.of(), unchanged);
  }

  @Test
  void aStandaloneServerHasAndUpdatesAllListedSeries() throws IOException {
    expect(401, alone.client().get("/metrics"));
    alone.identify("X-API-Key", ADMIN_KEY);
    work(alone.client());
    work(alone.client()); // the older of two snapshots limits the compaction
    Exposition now = watched(alone, RaftKvClient.builder().apiKey(ADMIN_KEY));
    SeriesTable table = SeriesTable.read();
    assertEquals(List.of(), table.differences(now, Where.EVERY_SERVER));
    assertChanged(table.rows(Where.EVERY_SERVER), List.of(now), UNCHANGED);

    for (String operation :
        List.of(
            "get", "put", "delete", "scan", "ttl", "batch", "txn", "lease_grant", "lease_renew")) {
      String[] ended = {"operation", operation, "status", "success"};
      assertTrue(now.sum("kvstore_storage_operations_total", ended) > 0, operation);
    }
    assertTrue(now.sum("raftkv_auth_attempts_total", "outcome", "failure") > 0);
    assertTrue(now.sum("raftkv_auth_attempts_total", "method", "api_key") > 100);
    assertTrue(now.sum("raftkv_wal_batch_size_sum") >= 120);
    assertTrue(now.sum("raftkv_wal_fsync_duration_seconds_count") >= 120);
    double segments = now.sum("raftkv_wal_segments_total");
    assertTrue(segments >= 2 && segments < 7, () -> segments + " segments");
    assertEquals(segments * SEGMENT_BYTES, now.sum("raftkv_wal_size_bytes"));
    assertEquals(2, now.sum("kvstore_storage_snapshots_total"));
    assertTrue(now.sum("raftkv_value_files_bytes") > 19 * VALUE.length());
    assertEquals(5, now.sum("raftkv_cache_size"), 2); // the cache may exceed its limit for a moment
    assertEquals(21, now.sum("kvstore_storage_keys_total")); // k1 to k19, b and watched
  }

  @Test
  void aNodeOfAClusterHasAndUpdatesAllListedSeries() throws IOException {
    ClusterNode leader = cluster.awaitLeader();
    List<ClusterNode> followers = cluster.without(leader);
    ClusterNode late = followers.getLast();
    work(followers.getFirst().client());
    work(leader.client());
    late.pause();
    for (int i = 0; i < 5; i++) {
      expect(201, leader.client().put("lag", "x"));
    }
    String lag = "raftkv_raft_replication_lag_entries";
    Await.until(
        ClusterProcesses.AGREEMENT,
        late + " is seen to lack what was written",
        () -> scrape(leader).sum(lag, "peer", late.name()) >= 5);
    Exposition leading = watched(leader, byTls());
    late.resume();
    Await.until(
        ClusterProcesses.AGREEMENT, late + " has caught up", () -> scrape(leader).sum(lag) == 0);

    SeriesTable table = SeriesTable.read();
    Where[] all = {Where.EVERY_SERVER, Where.CLUSTER, Where.BACKUPS, Where.TLS, Where.ENCRYPTION};
    assertEquals(List.of(), table.differences(leading, all));
    List<Exposition> nodes = List.of(leading, scrape(followers.getFirst()));
    Set<String> exceptions = new java.util.HashSet<>(UNCHANGED);
    exceptions.addAll(UNCHANGED_IN_A_CLUSTER);
    exceptions.add("raftkv_auth_attempts_total"); // this cluster needs no credentials
    assertChanged(table.rows(all), nodes, exceptions);
    assertTrue(leading.sum("raftkv_snapshot_size_bytes") > 19 * VALUE.length());
    assertEquals(List.of("peer"), leading.labels(lag));
    assertEquals(List.of(), nodes.getLast().labels(lag), "only a leader knows of followers");
    assertEquals(leading.sum("raftkv_raft_log_size_bytes"), leading.sum("raftkv_wal_size_bytes"));
  }

  private static RaftKvClientBuilder byTls() {
    return RaftKvClient.builder().tls(TlsOptions.trusting(tls.cas()));
  }

  /** Checks that every panel has data, and that alerts fire only for a node that is down. */
  @Test
  void prometheusEvaluatesAllPanelsAndAlerts() throws IOException {
    PrometheusTools.require("prometheus");
    Path home = Files.createDirectories(folder.resolve("prometheus"));
    String configuration =
        PrometheusServer.configuration(
            home,
            cluster.nodes().stream().map(node -> node.addresses().httpAddress()).toList(),
            tls.cas(),
            alone.addresses().httpAddress(),
            ADMIN_KEY);
    int port = LoopbackPort.next();
    try (PrometheusServer prometheus = PrometheusServer.start(home, port, configuration)) {
      Await.until(
          ClusterProcesses.START,
          "all four nodes are scraped, and all rules evaluated",
          () -> prometheus.query("up == 1").size() == 4 && prometheus.hasAllRules());
      work(cluster.nodes().getFirst().client());
      var _ = watched(cluster.nodes().getFirst(), byTls());
      work(alone.client().with("X-API-Key", ADMIN_KEY));
      for (Query query : MonitoringFiles.queries()) {
        String expression = MonitoringFiles.filled(query.expression(), "raftkv", "5m");
        Await.until(
            ClusterProcesses.AGREEMENT,
            "there are data for " + query,
            () -> !prometheus.query(expression).isEmpty());
      }
      Await.until(
          ClusterProcesses.AGREEMENT,
          "no alert of the healthy nodes",
          () -> active(prometheus).isEmpty());

      ClusterNode down = cluster.without(cluster.awaitLeader()).getFirst();
      down.kill();
      Await.until(
          ClusterProcesses.AGREEMENT,
          "the two alerts for a node of three that is down",
          () -> active(prometheus).equals(List.of("RaftClusterUnhealthy", "ServiceDown")));
      down.restart();
      cluster.awaitReady(cluster.nodes());
    }
  }

  private static List<String> active(PrometheusServer prometheus) throws IOException {
    return prometheus.alerts().entrySet().stream()
        .filter(alert -> !alert.getValue().equals("inactive"))
        .map(Map.Entry::getKey)
        .filter(name -> !MACHINE_ALERTS.contains(name))
        .toList();
  }
}
