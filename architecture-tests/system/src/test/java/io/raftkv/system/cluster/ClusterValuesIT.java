package io.raftkv.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.FileSearch;
import io.raftkv.system.harness.ShardAdmin;
import io.raftkv.system.monitoring.Exposition;
import io.raftkv.system.network.Loopback;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what the nodes of a cluster with values on disk do for each other. */
final class ClusterValuesIT {
  /** A value that goes to its file without waiting for others. */
  private static final String VALUE = "v".repeat(100_000);

  @RegisterExtension final Clusters clusters = Clusters.inProcess();

  @Test
  void aNodeWithAllValuesInItsHeapLimitsTheOthers() throws IOException {
    ClusterProcesses cluster = clusters.form(3);
    ClusterNode leader = cluster.awaitLeader();
    ClusterNode small = cluster.without(leader).getFirst();
    List<String> flags = new ArrayList<>(small.flags());
    flags.addAll(List.of("--storage.disk-quota-bytes=0", "--storage.quota-bytes=150000"));
    small.kill();
    small.start(flags);
    cluster.awaitReady(cluster.nodes());
    assertEquals(201, leader.client().put("first", VALUE).status());
    Await.until(
        ClusterProcesses.AGREEMENT,
        "a node with values on disk refuses a second value",
        () -> {
          var _ = leader.client().put("second", "");
          return leader.client().put("second", VALUE).status() == 507;
        });
  }

  @Test
  void aNodeRepairsItsValuesInAllGroups() throws IOException {
    ClusterProcesses cluster =
        clusters.form(3, "--storage.disk-quota-bytes=50000000", "--storage.snapshot-every=2");
    ClusterNode node = cluster.without(cluster.awaitLeader()).getFirst();
    var _ = new ShardAdmin(node).split("s");
    List<String> keys = List.of("first", "shard");
    for (String key : keys) {
      assertEquals(201, node.client().put(key, key + VALUE).status());
    }
    // Until both snapshots have a value, a start writes it again from the log.
    for (String key : keys) {
      assertEquals(key + VALUE, node.client().read(key).body());
    }
    for (int round = 0; round < 2; round++) { // one snapshot may have begun before
      List<Path> earlier = files(node, ".rkv");
      Await.until(
          ClusterProcesses.AGREEMENT,
          "new snapshots of both groups",
          () -> {
            for (String key : keys) {
              assertEquals(201, node.client().put(key + "-other", "x".repeat(500)).status());
            }
            return files(node, ".rkv").size() == 4 && earlier.stream().noneMatch(Files::exists);
          });
    }
    node.kill();
    List<Path> damaged = files(node, ".val");
    assertEquals(keys.size(), damaged.size());
    for (Path file : damaged) {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.write(ByteBuffer.wrap(new byte[] {'x'}), 1_000);
      }
    }

    node.restart();
    cluster.awaitReady(List.of(node));
    Await.until(
        ClusterProcesses.START,
        "no snapshot needs the damaged files, although no client writes",
        () -> damaged.stream().noneMatch(Files::exists));
    assertEquals(keys.size(), metrics(node).sum("raftkv_value_repairs_total"));
    assertEquals(200, node.client().get("/admin/backup").status());
    for (String key : keys) {
      assertEquals(key + VALUE, node.client().readStale(key).body());
    }
  }

  @Test
  void anErasureRemovesCompactedValuesFromAllFilesOfANode() throws IOException {
    ClusterProcesses cluster = clusters.form(3, "--storage.disk-quota-bytes=50000000");
    assertErases(cluster.without(cluster.awaitLeader()).getFirst());
  }

  @Test
  void anErasureRemovesCompactedValuesFromAllFilesOfAStandaloneServer() throws IOException {
    ClusterProcesses single =
        clusters.open(
            new Loopback(), "--storage.disk-quota-bytes=50000000", "--wal.segment-size=1048576");
    ClusterNode node = single.add("alone");
    single.startAlone(node);
    single.awaitReady(List.of(node));
    assertErases(node);
  }

  private static void assertErases(ClusterNode node) throws IOException {
    String secret = "a leaked secret";
    assertEquals(201, node.client().put("kept", VALUE).status());
    String packed = leakIntoABlock(node);
    assertEquals(201, node.client().put("large", secret + VALUE).status());
    assertEquals(201, node.client().put("small", "only " + secret).status());
    assertEquals(200, node.client().post("/admin/snapshot", "").status());
    assertEquals(201, node.client().put("large", "new").status());
    String revision = "{\"revision\":" + node.client().put("small", "new").revision() + "}";
    assertEquals(200, node.client().post("/admin/compact", revision).status());
    assertTrue(filesWith(node, secret).size() >= 3, "the log, a snapshot and a value file");
    List<Path> withSmall = filesWith(node, "only " + secret);
    assertTrue(withSmall.size() >= 2, "the log and a snapshot");
    String erased = "raftkv_value_erasure_timestamp_seconds";
    assertEquals(0, metrics(node).sum(erased));

    assertEquals(202, node.client().post("/admin/erase", "").status());
    Await.until(ClusterProcesses.START, "a complete erasure", () -> metrics(node).sum(erased) > 0);
    Await.until(
        ClusterProcesses.START,
        "no file has the secret",
        () -> filesWith(node, secret).isEmpty() && filesWith(node, packed).isEmpty());
    assertEquals(VALUE, node.client().readStale("kept").body());
  }

  /** Returns an overwritten value that the value files have only in compressed form. */
  private static String leakIntoABlock(ClusterNode node) throws IOException {
    String secret = "a packed secret ".repeat(60);
    for (int i = 0; i < 150; i++) {
      assertEquals(201, node.client().put("packed", secret).status());
    }
    Await.until(
        ClusterProcesses.AGREEMENT,
        "a block has the secret",
        () -> {
          assertEquals(201, node.client().put("packed", "new").status());
          assertEquals(200, node.client().post("/admin/snapshot", "").status());
          return filesWith(node, secret).stream().anyMatch(files(node, ".val")::contains);
        });
    for (Path file : files(node, ".val")) {
      assertFalse(Files.readString(file, StandardCharsets.ISO_8859_1).contains(secret));
    }
    return secret;
  }

  private static List<Path> filesWith(ClusterNode node, String text) throws IOException {
    List<Path> found = new ArrayList<>();
    // To close a lock file would release the lock of a node in this process.
    for (Path file : files(node, "")) {
      String name = file.getFileName().toString().toLowerCase(Locale.ROOT);
      try {
        if (Files.isRegularFile(file)
            && !name.endsWith("lock")
            && FileSearch.contains(file, text)) {
          found.add(file);
        }
      } catch (NoSuchFileException removedMeanwhile) {
        // It has nothing any more.
      }
    }
    return found;
  }

  private static Exposition metrics(ClusterNode node) throws IOException {
    return Exposition.of(node.client().get("/metrics").body());
  }

  static List<Path> files(ClusterNode node, String suffix) {
    return Await.value(
        ClusterProcesses.AGREEMENT,
        "a listing",
        () -> {
          try (Stream<Path> all = Files.walk(node.folder())) {
            return all.filter(file -> file.toString().endsWith(suffix)).toList();
          } catch (UncheckedIOException removedMeanwhile) {
            return null;
          }
        });
  }

  @Test
  void allNodesRefuseHistoryThatIsOlderThanItsRetention() throws IOException {
    ClusterProcesses cluster = clusters.form(3, "--storage.history-retention=1s");
    ClusterNode leader = cluster.awaitLeader();
    long first = leader.client().put("k", "first").revision();
    long last = leader.client().put("k", "last").revision();
    for (ClusterNode node : cluster.nodes()) {
      Await.until(
          ClusterProcesses.AGREEMENT,
          node + " refuses the old revision",
          () -> node.client().get("/keys/k?revision=" + first).status() == 410);
      assertEquals("last", node.client().get("/keys/k?revision=" + last).body());
    }
  }
}
