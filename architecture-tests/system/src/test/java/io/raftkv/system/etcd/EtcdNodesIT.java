package io.raftkv.system.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that clients of etcd find their own writes at the node to which they sent them. A follower
 * acknowledges writes before it has applied them.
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
}
