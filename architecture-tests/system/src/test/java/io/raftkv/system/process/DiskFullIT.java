package io.raftkv.system.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ServerClient.Reply;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.system.monitoring.Exposition;
import io.raftkv.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server on a full disk refuses writes, still serves everything else, and loses nothing. */
final class DiskFullIT {
  private static final int VALUE_BYTES = 64 * 1024;

  @TempDir Path folder;
  private SmallDisk disk;
  private Path ballast;
  private ServerProcess server;
  private ServerClient client;
  private final List<String> acknowledged = new ArrayList<>();
  private final List<String> refused = new ArrayList<>();
  private int number;

  @BeforeEach
  void fillHalf() throws Exception {
    disk = SmallDisk.mount(folder.resolve("disk"), 16);
    ballast = Files.write(disk.folder().resolve("ballast"), new byte[8 << 20]);
    start("0");
  }

  @AfterEach
  void unmount() throws Exception {
    if (disk != null) { // null if the test was skipped
      try (SmallDisk mounted = disk) {
        server.killHard();
        assertTrue(Files.exists(mounted.folder()));
      } finally {
        client.close();
        server.close();
      }
    }
  }

  private void start(String diskQuota) throws IOException {
    server =
        ServerProcess.start(
            disk.folder().resolve("data"),
            "--wal.segment-size=1048576",
            "--storage.disk-quota-bytes=" + diskQuota);
    client = new ServerClient(server.awaitReady());
  }

  private static String value(String key) {
    return (key + " ").repeat(VALUE_BYTES / (key.length() + 1));
  }

  private Reply put() throws IOException {
    String key = "k" + number++;
    Reply reply = client.put(key, value(key));
    (reply.status() == 201 ? acknowledged : refused).add(key);
    return reply;
  }

  private void fill() throws IOException {
    int before = acknowledged.size();
    Reply reply = put();
    while (reply.status() == 201) {
      assertTrue(acknowledged.size() - before < 1_000, "the disk never became full");
      reply = put();
    }
    assertEquals("503 disk_full", reply.status() + " " + reply.code());
  }

  private void assertWritesRefusedFor(Duration time) throws IOException {
    long end = System.nanoTime() + time.toNanos();
    do {
      assertEquals("disk_full", put().code());
      Reply ready = client.get("/ready");
      assertEquals("503 disk_full", ready.status() + " " + ready.code());
      String key = acknowledged.get(number % acknowledged.size());
      assertEquals(value(key), client.get("/keys/" + key).text());
      assertEquals("disk_full", client.call("POST", "/admin/snapshot", "").code());
      assertEquals("disk_full", client.get("/admin/backup").code());
      assertEquals(200, client.get("/health").status());
      server.runFor(Duration.ofMillis(100));
    } while (System.nanoTime() < end || refused.size() <= 10); // a slow machine takes longer
  }

  private void awaitWrites() throws IOException {
    long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
    while (client.get("/ready").status() != 200) {
      assertTrue(
          System.nanoTime() < deadline,
          "the server did not notice the free space: " + server.out());
      server.runFor(Duration.ofMillis(20));
    }
    assertEquals(201, put().status());
  }

  private void awaitAlarms(boolean raised) {
    for (String code : List.of("disk_full", "disk_almost_full")) {
      Await.until(
          Duration.ofMinutes(1),
          code + " is " + raised,
          () -> client.get("/health").text().contains(code) == raised);
    }
  }

  private double reserveReached() throws IOException {
    return Exposition.of(client.get("/metrics").text()).sum("raftkv_disk_reserve_reached");
  }

  private void checkKeys() throws IOException {
    for (String key : acknowledged) {
      assertEquals(value(key), client.get("/keys/" + key).text());
    }
    for (String key : refused) {
      assertEquals(404, client.get("/keys/" + key).status(), key);
    }
  }

  @Test
  void withValuesOnDiskADeletionAndACompactionMakeRoom() throws Exception {
    client.close();
    server.killHard();
    server.close();
    disk.resize(128);
    start("64000000");
    for (int i = 0; i < 400; i++) {
      assertEquals(201, put().status());
    }
    long spare = disk.folder().toFile().getUsableSpace() - (24 << 20); // below the reserve
    Files.write(disk.folder().resolve("more"), new byte[(int) spare]);
    Await.until(
        Duration.ofMinutes(1),
        "the server notices",
        () -> server.out().contains("MiB left") && reserveReached() == 1);
    assertEquals("disk_full", put().code());

    Reply deleted = client.call("DELETE", "/keys?prefix=k", "");
    assertEquals(200, deleted.status(), deleted::text);
    String revision = client.get("/stats").text().replaceAll("(?s).*\"revision\":([0-9]+).*", "$1");
    assertEquals(
        200, client.call("POST", "/admin/compact", "{\"revision\":" + revision + "}").status());
    acknowledged.clear();
    Await.until(Duration.ofMinutes(1), "writes resume", () -> put().status() == 201);
    assertEquals(0, reserveReached());
    checkKeys();
  }

  @Test
  void writesAreRefusedUntilTheDiskHasSpaceAndNothingIsLost() throws Exception {
    fill();
    assertTrue(acknowledged.size() > 20, "the disk was full from the start");
    assertWritesRefusedFor(Duration.ofSeconds(3));
    awaitAlarms(true);
    Files.delete(ballast);
    awaitWrites();
    awaitAlarms(false);
    assertEquals(200, client.call("POST", "/admin/snapshot", "").status());
    checkKeys();

    fill();
    disk.resize(24);
    awaitWrites();

    fill();
    server.killHard();
    server.close();
    start("0"); // the disk is still full
    checkKeys();
    fill();
    disk.resize(40);
    awaitWrites();
    checkKeys();
    assertTrue(refused.size() > 10, () -> "refused " + refused.size());
    assertEquals(0, server.terminate());
    assertEquals("", server.err());
  }
}
