package io.raftkv.system.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.FileDamage;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.harness.RaftFiles;
import io.raftkv.system.network.Loopback;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Works as {@code DamagedFilesTest} for the files that only a whole node has: its keyring and its
 * markers. Each is damaged alone, and together with another file. {@code -Draftkv.pairs=N} sets the
 * number of pairs, which a seed draws.
 */
final class DamagedMarkersIT {
  private static final long SEED = Long.getLong("raftkv.seed", 1);
  private static final String ADMIN_KEY = "the-key-of-the-admin-4711";
  private static final List<String> MARKERS =
      List.of("security-settings", "last-erasure", "data-keys", "data-keys.copy");
  private static final List<String> OTHERS =
      List.of(
          "member.properties",
          "flushed",
          "raft-meta",
          "raft-meta.conf",
          "log_inprogress_.*",
          "snapshot-.*rkv",
          ".*val");

  @RegisterExtension static final Clusters CLUSTERS = Clusters.inProcess();

  private final Random random = new Random(SEED);
  private final List<Map<Path, ByteBuffer>> earlier = new ArrayList<>();

  private record Damage(String file, FileDamage kind) {}

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS) // each wait has a deadline of its own
  void noWriteIsLostAndTheStoreStaysClosed(@TempDir Path folder) throws IOException {
    ClusterProcesses cluster =
        CLUSTERS.open(
            new Loopback(),
            "--encryption.key=file:" + Files.writeString(folder.resolve("key"), "42".repeat(32)),
            "--auth.enabled",
            "--auth.jwt-secret=Zr8mS1xkTq3vWb6yNc0dLfHgPj5uAe2o",
            "--auth.admin-key=" + ADMIN_KEY,
            "--auth.admin-password=plover-candle-1871",
            "--raft.cluster-token=q7VdK2sXb9RwE4nGy6TzHc1MfJ8uLa3P",
            "--raft.heartbeat-timeout=300ms",
            "--raft.election-timeout=500ms",
            "--performance.write-timeout=2s");
    cluster.form(3);
    ClusterNode member = cluster.nodes().getFirst();
    earlier.add(FileDamage.contents(member.folder()));
    int refused = 0;
    List<List<Damage>> cases = cases();
    for (int i = 0; i < cases.size(); i++) {
      List<Damage> damages = cases.get(i);
      String key = "order-" + i;
      refused +=
          assertDoesNotThrow(() -> trial(cluster, damages, key), damages + ", seed " + SEED)
              ? 0
              : 1;
    }
    System.out.println(
        cases.size() + " damaged directories, of which " + refused + " were refused");
  }

  private List<List<Damage>> cases() {
    List<Damage> all =
        Stream.concat(MARKERS.stream(), OTHERS.stream())
            .flatMap(file -> Stream.of(FileDamage.values()).map(kind -> new Damage(file, kind)))
            .toList();
    List<Damage> ofMarkers = all.stream().filter(one -> MARKERS.contains(one.file())).toList();
    List<List<Damage>> pairs = new ArrayList<>();
    for (Damage one : ofMarkers) {
      all.stream()
          .skip(all.indexOf(one))
          .filter(other -> !other.file().equals(one.file()))
          .forEach(other -> pairs.add(List.of(one, other)));
    }
    Collections.shuffle(pairs, random);
    return Stream.concat(
            ofMarkers.stream().map(List::of),
            pairs.stream().limit(Integer.getInteger("raftkv.pairs", 5)))
        .toList();
  }

  /** Returns whether the member has started with its damaged files. All nodes run afterwards. */
  private boolean trial(ClusterProcesses cluster, List<Damage> damages, String key)
      throws IOException {
    ClusterNode member = cluster.nodes().get(0);
    ClusterNode holder = cluster.nodes().get(1);
    ClusterNode away = cluster.nodes().get(2);
    String value = key.repeat(500); // so large that it lies in a value file
    away.kill();
    acknowledge(() -> admin(member).put("early-" + key, value));
    acknowledge(() -> admin(member).post("/admin/snapshot", ""));
    acknowledge(() -> admin(member).put(key, value));
    member.kill();
    holder.kill();

    Map<Path, ByteBuffer> sound = FileDamage.contents(member.folder());
    for (Damage damage : damages) {
      List<Path> files = RaftFiles.named(member.folder(), damage.file());
      damage.kind().apply(Collections.max(files), earlier, random);
    }
    Map<Path, ByteBuffer> damaged = FileDamage.contents(member.folder());
    away.restart();
    boolean starts = starts(member);
    if (starts) {
      NodeResponse read = admin(away).read(key);
      assertTrue(read.status() == 503 || read.body().equals(value), read::toString);
    } else {
      assertEquals(
          damaged, FileDamage.contents(member.folder()), "a refused start has changed files");
      for (Map.Entry<Path, ByteBuffer> file : sound.entrySet()) {
        FileDamage.write(file.getKey(), file.getValue());
      }
    }
    holder.restart();
    if (!starts) {
      member.restart();
    }
    cluster.awaitReady(cluster.nodes());
    for (ClusterNode node : cluster.nodes()) {
      assertEquals(value, acknowledge(() -> admin(node).read(key)).body());
      assertEquals(value, acknowledge(() -> admin(node).read("early-" + key)).body());
    }
    assertEquals(401, member.client().read(key).status());
    earlier.addFirst(sound);
    return starts;
  }

  private static boolean starts(ClusterNode member) throws IOException {
    try {
      member.restart();
      return true;
    } catch (IllegalStateException refused) {
      assertTrue(
          String.valueOf(refused.getMessage()).contains(" cannot start: "), refused::toString);
      return false;
    }
  }

  private static NodeClient admin(ClusterNode node) {
    return node.client().with("X-API-Key", ADMIN_KEY);
  }

  private interface Request {
    NodeResponse send() throws IOException;
  }

  /** Repeats a request while the cluster has no leader, and fails unless it then succeeds. */
  private static NodeResponse acknowledge(Request request) {
    List<NodeResponse> responses = new ArrayList<>();
    Await.until(
        ClusterProcesses.AGREEMENT,
        "a leader answers",
        () -> responses.add(request.send()) && responses.getLast().status() < 500);
    assertTrue(responses.getLast().status() < 300, responses.getLast()::toString);
    return responses.getLast();
  }
}
