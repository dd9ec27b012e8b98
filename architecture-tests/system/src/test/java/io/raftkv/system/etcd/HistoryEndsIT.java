package io.raftkv.system.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.system.harness.InProcessServer;
import io.raftkv.system.harness.NodeClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the events that end the history of a real server early, and of its log. */
final class HistoryEndsIT {
  private static final String HEAP = "--storage.disk-quota-bytes=0";
  private static final String FIRST_VALUE = "/keys/k?revision=1";

  @TempDir private Path folder;

  private static NodeClient withThreeRevisions(InProcessServer server) throws IOException {
    NodeClient client = new NodeClient(NodeClient.connections(), server.awaitReady());
    for (int i = 1; i <= 3; i++) {
      assertEquals(i, client.put("k", "v" + i).revision());
    }
    return client;
  }

  private InProcessServer start(String... flags) {
    return InProcessServer.start(
        folder,
        Stream.concat(Stream.of("--etcd.addr=127.0.0.1:0"), Stream.of(flags))
            .toArray(String[]::new));
  }

  private static void callEtcd(InProcessServer server, String method, String body)
      throws IOException {
    NodeClient etcd = new NodeClient(NodeClient.connections(), server.etcdUri());
    assertEquals(200, etcd.post("/v3/" + method, body).status());
  }

  /** Compacts at revision 2, which etcd's API calls 3. */
  private static void compact(InProcessServer server) throws IOException {
    callEtcd(server, "kv/compaction", "{\"revision\":3}");
  }

  private static void defragment(InProcessServer server) throws IOException {
    callEtcd(server, "maintenance/defragment", "{}");
  }

  @Test
  void aDefragmentationEndsTheCompactedHistoryAndNamesTheSetting() throws IOException {
    try (InProcessServer server = start()) {
      NodeClient client = withThreeRevisions(server);
      compact(server);
      assertEquals("v1", client.get(FIRST_VALUE).body());
      Runnable advised = InProcessServer.expectLog("storage.defrag_keeps_history=true prevents");
      Runnable ended = InProcessServer.expectLog("before revision 2 has ended early: POST");
      defragment(server);
      advised.run();
      ended.run();
      assertEquals("compacted", client.get(FIRST_VALUE).code());
    }
  }

  @Test
  void theSettingKeepsTheHistoryOverADefragmentationAndAStart() throws IOException {
    String keeps = "--storage.defrag-keeps-history=true";
    try (InProcessServer server = start(keeps)) {
      var _ = withThreeRevisions(server);
      compact(server);
      Runnable kept = InProcessServer.expectLog("the defragmentation erases nothing");
      defragment(server);
      kept.run();
    }
    assertFirstValueAfterAStart(keeps);
  }

  @ParameterizedTest
  @ValueSource(strings = {HEAP, "--storage.quota-bytes=10000000"})
  void noSettingLetsACompactionOrAStartEndTheHistory(String setting) throws IOException {
    try (InProcessServer server = start(setting)) {
      NodeClient client = withThreeRevisions(server);
      compact(server);
      snapshotOften(client);
    }
    assertFirstValueAfterAStart(setting);
  }

  @Test
  void theHistoryMovesBetweenFilesAndTheHeap() throws IOException {
    String large = "x".repeat(20_000);
    try (InProcessServer server = start()) {
      NodeClient client = withThreeRevisions(server);
      for (int i = 0; i < 2_000; i++) { // fills blocks, some with values that lie beside them
        var _ = client.put("k", i % 100 == 0 ? large + i : "w" + i);
      }
      snapshotOften(client);
    }
    for (String setting : List.of(HEAP, HEAP, "--storage.disk-quota-bytes=auto")) {
      try (InProcessServer server = start(setting)) {
        NodeClient client = new NodeClient(NodeClient.connections(), server.awaitReady());
        snapshotOften(client); // a node without value files now removes them
        assertEquals("v1", client.get(FIRST_VALUE).body(), setting);
        assertEquals(large + 100, client.get("/keys/k?revision=104").body(), setting);
      }
    }
  }

  private static void snapshotOften(NodeClient client) throws IOException {
    for (int i = 0; i < 5; i++) {
      var _ = client.put("other", "v");
      assertEquals(200, client.post("/admin/snapshot", "").status());
    }
  }

  private void assertFirstValueAfterAStart(String setting) throws IOException {
    try (InProcessServer server = start(setting)) {
      NodeClient client = new NodeClient(NodeClient.connections(), server.awaitReady());
      assertEquals("v1", client.get(FIRST_VALUE).body());
    }
  }
}
