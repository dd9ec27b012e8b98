package io.raftkv.system.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.inspect.FolderReport;
import io.raftkv.adapters.storage.offline.inspect.SnapshotContents;
import io.raftkv.adapters.storage.offline.inspect.Verifier;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ServerClient.Reply;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.system.monitoring.Exposition;
import io.raftkv.testkit.LoopbackPort;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server with {@code storage.disk_quota_bytes} holds more values and history than its heap. */
final class ValuesOnDiskIT {
  private static final int VALUE_BYTES = 900_000;
  private static final int KEYS = 160;
  private static final int UPDATES = 60;

  @TempDir Path folder;
  private ServerProcess server;
  private ServerClient client;
  private final String etcdAddress = "127.0.0.1:" + LoopbackPort.next();

  @BeforeEach
  void start() throws IOException {
    List<String> command = Distribution.server("-Xmx128m", "-XX:+ExitOnOutOfMemoryError");
    command.addAll(
        List.of(
            "--server.http-addr=127.0.0.1:0",
            "--server.grpc-addr=127.0.0.1:0",
            "--etcd.addr=" + etcdAddress,
            "--storage.data-dir=" + folder,
            "--storage.scrub-bytes-per-second=" + 2 * VALUE_BYTES,
            "--storage.disk-quota-bytes=" + (KEYS * (VALUE_BYTES + 200L))));
    server = ServerProcess.run(command, Map.of());
    client = new ServerClient(server.awaitReady());
  }

  @AfterEach
  void kill() throws IOException, InterruptedException {
    client.close();
    server.killHard();
    server.close();
  }

  private static String value(int number) {
    return String.format(Locale.ROOT, "%09d ", number).repeat(VALUE_BYTES / 10);
  }

  private void assertValue(int number, String target) throws IOException {
    Reply reply = client.get(target);
    assertTrue(reply.text().equals(value(number)), () -> target + " gave " + reply.status());
  }

  private double metric(String name) throws IOException {
    return Exposition.of(client.get("/metrics").text()).sum(name);
  }

  @Test
  void valuesAndHistoryOutgrowTheHeapAndDamageIsNeverServed() throws Exception {
    for (int i = 1; i <= KEYS; i++) {
      assertEquals(201, client.put("k" + i, value(i)).status());
    }
    assertEquals("store_full", client.put("more", value(0)).code());
    assertEquals(200, client.call("POST", "/admin/snapshot", "").status());
    for (int i = 1; i <= UPDATES; i++) {
      assertEquals(201, client.put("k2", value(KEYS + i)).status());
    }
    assertValue(2, "/keys/k2?revision=" + KEYS);
    assertTrue(metric("raftkv_storage_heap_bytes") < 100_000);
    assertTrue(metric("raftkv_value_files_bytes") > KEYS * VALUE_BYTES);
    assertEquals(200, client.call("POST", "/admin/snapshot", "").status());

    kill();
    try (FileChannel file =
        FileChannel.open(
            folder.resolve("snapshots/values-00000000000000000001.val"),
            StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(new byte[] {'x'}), 1_000);
    }
    FolderReport report =
        Verifier.of(folder, DataKeys.none(), Progress.NONE).orElseThrow(AssertionError::new);
    assertEquals(1, report.damage().size(), report::toString);
    assertTrue(report.damage().getFirst().contains("the key k1 "), report::toString);
    assertEquals(List.of(), report.notes());

    start();
    Await.until(
        Duration.ofMinutes(1),
        "the scrub finds the damage",
        () ->
            metric("raftkv_value_scrub_damaged") == 1
                && metric("raftkv_value_scrub_reads_total") > 0);
    Await.until(
        Duration.ofMinutes(1),
        "the log names the key",
        () -> server.out().contains("the current value of the key k1 at revision 1 "));
    assertEquals(500, client.get("/keys/k1").status());
    assertEquals(500, client.call("PUT", "/keys/k1/ttl?ttl=1h", "").status());
    assertEquals(2, metric("raftkv_value_read_failures_total"));
    assertEquals(201, client.put("k1", value(1)).status());
    assertValue(KEYS + 1, "/keys/k2?revision=" + (KEYS + 1));
    for (int i = 1; i <= KEYS; i++) {
      assertValue(i == 2 ? KEYS + UPDATES : i, "/keys/k" + i);
    }
    assertTrue(metric("raftkv_value_reads_total") > KEYS / 2.0);
    byte[] backup = client.download("/admin/backup");
    assertEquals(
        KEYS,
        SnapshotContents.read(
                new ByteArrayInputStream(backup),
                OutputStream.nullOutputStream(),
                (_, _, _, _) -> {})
            .summary()
            .keys());
  }

  @Test
  void httpReadsBehindACompactionOfEtcdsApi() throws IOException {
    for (String value : List.of("old", "newer", "newest")) {
      assertEquals(201, client.put("a/k", value).status());
    }
    try (ServerClient etcd = new ServerClient(URI.create("http://" + etcdAddress))) {
      assertEquals(200, etcd.call("POST", "/v3/kv/compaction", "{\"revision\":4}").status());
    }

    assertEquals("old", client.get("/keys/a/k?revision=1").text());
    for (String target : List.of("/keys/a%2Fk/version?", "/keys?", "/keys?delimiter=/&")) {
      assertEquals(200, client.get(target + "revision=1").status(), target);
    }
    assertTrue(client.get("/changes").text().contains("\"revision\":1,"));
    Await.until(
        Duration.ofMinutes(1),
        "the reach is measured",
        () -> metric("raftkv_history_reach_seconds") > 0);
    assertTrue(client.get("/stats").text().contains("\"history_floor\":0"));
  }
}
