package io.raftkv.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.RaftFiles;
import io.raftkv.system.harness.ShardAdmin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Starts encrypted nodes with shards after some of their files were damaged or lost. */
final class DamagedReplicasIT {
  @RegisterExtension final Clusters clusters = Clusters.inProcess();

  @TempDir Path folder;

  /** Writes the master keys, the current one first, and returns the flag that names them. */
  private String keys(String... digits) throws IOException {
    List<String> lines = List.of(digits).stream().map(digit -> digit.repeat(64)).toList();
    return "--encryption.key=file:" + Files.write(folder.resolve("keys"), lines);
  }

  private static Path data(ClusterNode node, long shard) {
    return node.folder().resolve("data/shards/" + shard);
  }

  private static Path log(ClusterNode node, long shard) {
    return node.folder().resolve("raft/shards/" + shard);
  }

  @Test
  void aNodeGetsAllItsReplicasBackFromTheOthers() throws IOException {
    ClusterProcesses cluster = clusters.form(3, keys("1"));
    ClusterNode node = cluster.nodes().getLast();
    ShardAdmin admin = new ShardAdmin(node);
    long withoutIdentity = admin.split("b");
    long withoutLog = admin.split("c");
    long damaged = admin.split("d");
    List<String> keys = List.of("a", "b", "c", "d");
    for (int round = 0; round < 5; round++) {
      for (String key : keys) {
        assertEquals(201, node.client().put(key + round, "value").status());
      }
    }
    node.stop();
    Files.delete(data(node, withoutIdentity).resolve("member.properties"));
    RaftFiles.remove(log(node, withoutLog));
    for (Path segment : RaftFiles.named(node.folder().resolve("raft"), "log_.*")) {
      boolean isHit =
          segment.startsWith(log(node, damaged)) || !segment.toString().contains("shards");
      if (isHit && Files.size(segment) > 100) {
        RaftFiles.flipBit(segment, 100);
      }
    }
    var _ = keys("2", "1"); // a start would rewrite all files

    node.restart();
    ClusterNode other = cluster.nodes().getFirst();
    for (long shard : List.of(withoutIdentity, withoutLog, damaged)) {
      Await.until(
          ClusterProcesses.START,
          node + " votes in shard " + shard,
          () ->
              Files.readString(data(node, shard).resolve("member.properties"))
                      .contains("joined=true")
                  && !RaftFiles.named(log(node, shard), "raft-meta.conf").isEmpty());
    }
    Await.until(
        ClusterProcesses.START,
        "all replicas have caught up",
        () ->
            RaftFiles.named(node.folder(), "log-dropped").isEmpty()
                && node.client().get("/metrics").body().contains("shards_missing_replicas 0"));
    other.stop();
    for (String key : keys) {
      Await.until(
          ClusterProcesses.START,
          "a write that needs the repaired replica",
          () -> node.client().put(key, "again").status() == 201);
      assertEquals("value", node.client().read(key + 4).body());
    }
  }

  @Test
  void aRotationKeepsTheKeyOfAShardWhoseFoldersAreAway() throws IOException {
    ClusterProcesses cluster = clusters.form(1, keys("1"));
    ClusterNode node = cluster.nodes().getFirst();
    long shard = new ShardAdmin(node).split("s");
    assertEquals(201, node.client().put("shard", "value").status());
    node.stop();
    Path away = cluster.folder(); // the temporary folder may be on another file system
    Files.move(data(node, shard), away.resolve("data"));
    Files.move(log(node, shard), away.resolve("log"));
    var _ = keys("2", "1");
    node.restart();
    cluster.awaitReady(List.of(node));
    node.stop();

    ClusterNode.delete(data(node, shard));
    ClusterNode.delete(log(node, shard));
    RaftFiles.copy(away.resolve("data"), data(node, shard));
    RaftFiles.copy(away.resolve("log"), log(node, shard));
    node.restart();
    cluster.awaitReady(List.of(node));
    assertEquals("value", node.client().read("shard").body());
  }
}
