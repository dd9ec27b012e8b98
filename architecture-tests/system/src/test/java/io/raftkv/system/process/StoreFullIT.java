package io.raftkv.system.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ServerClient.Reply;
import io.raftkv.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server with a full heap refuses writes that add data. All else still works, even a restart. */
final class StoreFullIT {
  private static final int VALUE_BYTES = 900_000;

  /** A number of keys that do not fit into the heap. */
  private static final int KEYS_MAX = 150;

  @TempDir Path folder;
  private ServerProcess server;
  private ServerClient client;
  private final List<String> kept = new ArrayList<>();
  private int number;

  @BeforeEach
  void start() throws IOException {
    launch("-Xmx128m");
    client = new ServerClient(server.awaitReady());
  }

  private void launch(String heap) throws IOException {
    List<String> command = Distribution.server(heap, "-XX:+ExitOnOutOfMemoryError");
    command.addAll(
        List.of(
            "--server.http-addr=127.0.0.1:0",
            "--server.grpc-addr=127.0.0.1:0",
            "--storage.disk-quota-bytes=0",
            "--storage.data-dir=" + folder));
    server = ServerProcess.run(command, Map.of());
  }

  @AfterEach
  void end() throws IOException {
    client.close();
    server.close();
  }

  private static String value(String key) {
    return (key + " ").repeat(VALUE_BYTES / (key.length() + 1));
  }

  private Reply put() throws IOException {
    String key = "k" + (1_000 + number++);
    Reply reply = client.put(key, value(key));
    if (reply.status() == 201) {
      kept.add(key);
    }
    return reply;
  }

  private void fill() throws IOException {
    Reply reply = put();
    while (reply.status() == 201) {
      assertTrue(kept.size() < KEYS_MAX, "the store never became full");
      reply = put();
    }
    assertEquals("507 store_full", reply.status() + " " + reply.code());
  }

  private void assertEverythingElseWorks() throws IOException {
    for (String key : kept) {
      assertEquals(value(key), client.get("/keys/" + key).text());
      assertEquals(201, client.put(key, value(key)).status(), "this write adds no data");
    }
    assertEquals(200, client.get("/ready").status());
    assertEquals(200, client.call("POST", "/admin/snapshot", "").status());
    assertTrue(client.download("/admin/backup").length > kept.size() * VALUE_BYTES / 2);
    assertEquals(507, put().status());
  }

  private void assertDeletesFreeSpace() throws IOException {
    assertEquals(204, client.call("DELETE", "/keys/" + kept.removeFirst(), "").status());
    assertEquals(201, put().status());
    assertEquals(507, put().status());
  }

  /** Checks that the server reports the full store. It evaluates its health twice a second. */
  private void assertAlarm() throws IOException {
    long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    while (!client.get("/health").text().contains("\"store_full\"")) {
      assertTrue(System.nanoTime() < deadline, () -> "no alarm: " + server.out());
    }
  }

  @Test
  void aFullStoreRefusesNewDataAndCanRestartWithTheSameHeap() throws Exception {
    fill();
    assertTrue(kept.size() > 30, () -> "the store was full with only " + kept.size() + " keys");
    assertEverythingElseWorks();
    assertDeletesFreeSpace();

    server.killHard();
    end();
    start();
    assertEquals(507, put().status());
    assertEverythingElseWorks();
    assertDeletesFreeSpace();
    assertAlarm();
    assertEquals(0, server.terminate());
    assertEquals("", server.err());
    assertASmallerHeapIsRefused();
    assertTheAdvisedHeapIsEnough();
  }

  private void assertTheAdvisedHeapIsEnough() throws IOException {
    String advised = server.err().replaceAll("(?s).*KVSTORE_OPTS=(-Xmx[0-9]+m).*", "$1");
    end();
    launch(advised);
    client = new ServerClient(server.awaitReady());
    assertEquals(value(kept.getLast()), client.get("/keys/" + kept.getLast()).text());
  }

  private void assertASmallerHeapIsRefused() throws Exception {
    server.close();
    launch("-Xmx48m");
    assertEquals(1, server.exitCode(), server.err());
    assertTrue(
        server
            .err()
            .matches("kvstore: cannot start: out of memory .* KVSTORE_OPTS=-Xmx[0-9]{3}m.*\n"),
        server.err());
  }
}
