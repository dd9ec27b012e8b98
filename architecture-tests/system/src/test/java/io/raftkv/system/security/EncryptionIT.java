package io.raftkv.system.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.FileSearch;
import io.raftkv.system.harness.ShardAdmin;
import io.raftkv.system.harness.Shell;
import io.raftkv.system.load.SteadyWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Takes a cluster with a shard through the whole life of its encryption, under load. */
@Timeout(value = 10, unit = TimeUnit.MINUTES) // each wait has a deadline of its own
final class EncryptionIT {
  private static final String SECRET = "top-secret-";

  @RegisterExtension static final Clusters CLUSTERS = new Clusters();

  @TempDir Path folder;

  @Test
  void nodesSwitchOnRotateAndSwitchOffOneByOne() throws IOException {
    ClusterProcesses cluster = CLUSTERS.form(3, "--storage.snapshot-every=100");
    ClusterNode first = cluster.nodes().getFirst();
    ClusterNode last = cluster.nodes().getLast();
    assertEquals(201, first.client().put("a-" + SECRET, SECRET).status());
    var _ = new ShardAdmin(first).split(SECRET);
    try (SteadyWriter writer = new SteadyWriter(SECRET, cluster.nodes())) {
      writer.awaitAcknowledged(150);
      for (ClusterNode node : cluster.nodes()) {
        assertNotEquals(List.of(), readable(node.folder()));
        writeKeys(node, 1); // each node has a key of its own
        restart(cluster, node, keyFlag(node));
        writer.awaitAcknowledged(20);
      }
      for (ClusterNode node : cluster.nodes()) {
        rotate(node);
      }
      writer.awaitAcknowledged(20);
      for (ClusterNode node : cluster.nodes()) {
        assertEquals(List.of(), readable(node.folder()));
      }
      last.kill();
      refusesWithoutItsKey(last);
      restart(cluster, last, keyFlag(last), "--encryption.enabled=false");
      Await.until(
          ClusterProcesses.AGREEMENT,
          "the keyring is gone",
          () -> last.logOfLastStart().contains("no longer needs encryption.key"));
      writer.awaitAcknowledged(20);
      writer.verifyAt(last);
    }
    assertEquals(SECRET, last.client().read("a-" + SECRET).body());
    assertEquals(0, last.stop());
    assertNotEquals(List.of(), readable(last.folder()));
    assertEquals(0, verify(last).exitCode());
    backsUpEncrypted(cluster, first);
  }

  private String keyFlag(ClusterNode node) {
    return "--encryption.key=file:" + folder.resolve(node.name());
  }

  private void writeKeys(ClusterNode node, int... versions) throws IOException {
    List<String> lines = new ArrayList<>();
    for (int version : versions) {
      lines.add((node.name().substring(1) + version).repeat(32));
    }
    Files.move(
        Files.write(folder.resolve("next"), lines),
        folder.resolve(node.name()),
        StandardCopyOption.ATOMIC_MOVE);
  }

  private static void restart(ClusterProcesses cluster, ClusterNode node, String... encryption)
      throws IOException {
    if (node.isRunning()) {
      assertEquals(0, node.stop());
    }
    startWith(node, encryption);
    cluster.awaitReady(List.of(node));
  }

  private static void startWith(ClusterNode node, String... encryption) throws IOException {
    node.start(
        Stream.concat(
                node.flags().stream().filter(flag -> !flag.startsWith("--encryption.")),
                Stream.of(encryption))
            .toList());
  }

  private void rotate(ClusterNode node) throws IOException {
    String before = masterKey(node);
    writeKeys(node, 2, 1);
    Await.until(
        ClusterProcesses.AGREEMENT, node + " has rotated", () -> !masterKey(node).equals(before));
    writeKeys(node, 2);
  }

  private static String masterKey(ClusterNode node) throws IOException {
    return node.client()
        .get("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith("raftkv_encryption_info{"))
        .map(line -> line.split("\"", -1)[1])
        .findFirst()
        .orElseThrow(() -> new IOException("no master key is named"));
  }

  private void refusesWithoutItsKey(ClusterNode node) throws IOException {
    Shell.Result sound = verify(node, keyFlag(node));
    assertEquals(0, sound.exitCode(), sound::output);
    String needs = sound.output().lines().findFirst().orElseThrow();
    assertTrue(needs.startsWith("encrypted with the master key local:"), needs);
    assertTrue(verify(node).output().contains(needs + ", and no key was given"));
    startWith(node);
    assertEquals(1, node.exitCode());
    assertTrue(node.logOfLastStart().contains(needs + ", and no key was given"), node::logTail);
  }

  private void backsUpEncrypted(ClusterProcesses cluster, ClusterNode node) throws IOException {
    cluster.nodes().getLast().restart();
    Path backupFolder = Files.createDirectory(folder.resolve("backups"));
    restart(cluster, node, keyFlag(node), "--backup.to=" + backupFolder, "--backup.every=5s");
    Await.until(
        ClusterProcesses.START, "a backup", () -> node.logOfLastStart().contains(".rkv.enc of "));
    assertEquals(List.of(), readable(backupFolder));
    Shell.Result drill = tool("drill", "--from=" + backupFolder, keyFlag(node));
    assertEquals(0, drill.exitCode(), drill::output);
    Files.delete(folder.resolve(node.name()));
    Await.until(
        ClusterProcesses.AGREEMENT,
        "an alarm",
        () -> node.logOfLastStart().contains("alarm master_key_unusable"));
    assertEquals(201, node.client().put("still", "served").status());
  }

  private static Shell.Result verify(ClusterNode node, String... flags) throws IOException {
    List<String> all = new ArrayList<>(List.of("verify"));
    all.add("--data-dir=" + node.folder().resolve("data"));
    all.add("--raft-dir=" + node.folder().resolve("raft"));
    all.addAll(List.of(flags));
    return tool(all.toArray(String[]::new));
  }

  private static Shell.Result tool(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(Distribution.server("-Xmx256m"));
    command.addAll(List.of(arguments));
    return Shell.run(command, "");
  }

  /** Returns the files below the folder in which a key or value can be read. */
  private static List<Path> readable(Path tree) {
    return Await.value(
        ClusterProcesses.AGREEMENT,
        "a listing of " + tree,
        () -> {
          List<Path> found = new ArrayList<>();
          try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
              if (FileSearch.contains(file, SECRET)) {
                found.add(file);
              }
            }
          } catch (NoSuchFileException | UncheckedIOException removed) {
            return null; // the node has just replaced a file
          }
          return found;
        });
  }
}
