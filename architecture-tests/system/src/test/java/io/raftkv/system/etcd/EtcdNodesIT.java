package io.raftkv.system.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that clients of etcd find their own writes at the node to which they sent them. A follower
 * acknowledges writes before it has applied them. Each node also shows its work in the metrics.
 */
final class EtcdNodesIT {
  private static final int ROUNDS = 60;

  @RegisterExtension static final Clusters CLUSTERS = Clusters.inProcess();
  private static final List<NodeClient> NODES = new ArrayList<>();

  @BeforeAll
  static void form() throws IOException {
    EtcdNodes nodes = EtcdNodes.start(CLUSTERS, null);
    for (ClusterNode node : nodes.cluster().nodes()) {
      NODES.add(new NodeClient(NodeClient.connections(), nodes.address(node)));
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static NodeResponse call(int node, String method, String message) throws IOException {
    NodeResponse response = NODES.get(node % NODES.size()).post("/v3/" + method, message);
    assertEquals(200, response.status(), response::toString);
    return response;
  }

  private static long put(int node, String value) throws IOException {
    String message = "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64("own"), base64(value));
    return Long.parseLong(call(node, "kv/put", message).json().object("header").text("revision"));
  }

  @Test
  void aSerializableReadShowsTheLastWriteOfItsNode() throws IOException {
    String read = "{\"key\":\"%s\",\"serializable\":true}".formatted(base64("own"));
    for (int i = 0; i < ROUNDS; i++) {
      put(i, "v" + i);
      Fields found = call(i, "kv/range", read).json().objects("kvs").getFirst();
      assertEquals(base64("v" + i), found.text("value"));
    }
  }

  @Test
  void eachNodeFeedsTheSeriesOfEtcdsDashboard() throws IOException {
    for (int i = 0; i < NODES.size(); i++) {
      put(i, "v");
      List<String> series =
          new ArrayList<>(
              List.of(
                  "etcd_disk_wal_fsync_duration_seconds_count",
                      "etcd_disk_backend_commit_duration_seconds_count",
                  "etcd_network_client_grpc_received_bytes_total",
                      "etcd_network_client_grpc_sent_bytes_total",
                  "grpc_server_started_total{grpc_method=\"Put\"",
                      "process_resident_memory_bytes"));
      String other =
          call(i + 1, "maintenance/status", "{}").json().object("header").text("member_id");
      String id = Long.toHexString(Long.parseUnsignedLong(other));
      series.add("etcd_network_peer_sent_bytes_total{To=\"" + id);
      series.add("etcd_network_peer_received_bytes_total{From=\"" + id);
      series.add("etcd_network_peer_round_trip_time_seconds_count{To=\"" + id);
      NodeClient node = NODES.get(i);
      for (String name : series) {
        Await.until(
            Duration.ofSeconds(20), name, () -> isPositive(name, node.get("/metrics").body()));
      }
    }
  }

  private static boolean isPositive(String series, String metrics) {
    return metrics
        .lines()
        .filter(line -> line.startsWith(series))
        .anyMatch(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))) > 0);
  }

  @Test
  void aWatchKnowsTheCompactionThatItsNodeHasAcknowledged() throws IOException {
    for (int i = 0; i < ROUNDS; i++) {
      long first = put(i, "a");
      long last = put(i, "b");
      call(i, "kv/compaction", "{\"revision\":\"%d\"}".formatted(last));
      String watch =
          "{\"create_request\":{\"key\":\"%s\",\"start_revision\":\"%d\"}}"
              .formatted(base64("own"), first);
      String responses = call(i, "watch", watch).body(); // which ends, because the watch does
      assertTrue(responses.contains("\"compact_revision\":\"" + last + "\""), responses);
    }
  }

  @Test
  void aHeaderIncludesTheLastWriteOfAnotherNode() throws IOException {
    for (int i = 1; i <= ROUNDS / 4; i++) {
      String message = "{\"ID\":%d,\"lease\":%d,\"TTL\":60,\"name\":\"bA==\"}".formatted(i, i);
      for (String method :
          List.of("lease/grant", "lock/lock", "maintenance/status", "lease/revoke")) {
        long written = put(i, "v");
        Fields header = call(i + 1, method, message).json().object("header");
        assertTrue(Long.parseLong(header.text("revision")) >= written, method);
      }
    }
  }
}
