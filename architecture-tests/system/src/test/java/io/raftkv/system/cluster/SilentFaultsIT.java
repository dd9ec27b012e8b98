package io.raftkv.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.harness.ShardAdmin;
import io.raftkv.system.harness.Shell;
import io.raftkv.system.harness.SickMachine;
import io.raftkv.system.harness.ToolRun;
import io.raftkv.system.network.Loopback;
import io.raftkv.system.operations.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Causes faults during which a node once looked healthy, and follows the advice of their alarms.
 */
final class SilentFaultsIT {
  private static final Duration PROMPTLY = Duration.ofSeconds(40);

  @RegisterExtension static final Clusters CLUSTERS = Clusters.inProcess();

  private static String awaitAlarm(ClusterNode node, String code, Duration timeout) {
    return Await.value(
        timeout,
        "the alarm " + code + " at " + node,
        () -> {
          String status = node.client().get("/cluster/leadership").body();
          return status.contains('"' + code + '"') ? status : null;
        });
  }

  private static void awaitNoAlarm(List<ClusterNode> nodes) {
    for (ClusterNode node : nodes) {
      Await.until(
          PROMPTLY,
          "no alarm at " + node,
          () -> node.client().get("/cluster/leadership").body().contains("\"alarms\":[]"));
    }
  }

  private static void assertNames(String text, String... parts) {
    Stream.of(parts).forEach(part -> assertTrue(text.contains(part), text));
  }

  private static List<String> with(List<String> flags, String... more) {
    return Stream.concat(flags.stream(), Stream.of(more)).toList();
  }

  @Test
  void aMemberWithoutTheBackupIsNamedUntilItHasTheSettings(@TempDir Path folder)
      throws IOException {
    ClusterProcesses cluster =
        CLUSTERS.open(new Loopback(), "--backup.to=" + folder, "--backup.continuous");
    cluster.form(2);
    ClusterNode sound = cluster.node("n1");
    ClusterNode lacking = cluster.node("n2");
    List<String> flags = lacking.flags();
    lacking.stop();
    List<String> rest = flags.stream().filter(flag -> !flag.equals("--backup.continuous")).toList();
    lacking.start(with(rest, "--backup.continuous=false", "--raft.leader-preference=prefer"));

    assertNames(
        awaitAlarm(sound, "backup_stalled", PROMPTLY), "n2 leads without backup.continuous");
    assertTrue(
        sound
            .client()
            .get("/metrics")
            .body()
            .matches("(?s).*\\nraftkv_backup_lag_seconds [1-9].*"));
    List<String> doctor =
        with(
            List.of("doctor"),
            "--raft.enabled",
            "--raft.node-id=n3",
            "--storage.data-dir=" + folder.resolve("n3"),
            "--server.http-addr=127.0.0.1:0",
            "--server.enable-grpc=false",
            "--raft.join-addr=http://" + sound.addresses().httpAddress());
    String difference = "backup.continuous is true at n1, but false at n2";
    assertNames(ToolRun.of(doctor.toArray(String[]::new)).out(), difference + " and n3");
    assertNames(awaitAlarm(lacking, "settings_differ", Duration.ofMinutes(4)), difference);

    lacking.stop();
    lacking.start(flags);
    cluster.awaitReady(cluster.nodes());
    awaitNoAlarm(cluster.nodes());
  }

  @Test
  void aServerWhoseBackupFolderHangsSaysSoAndStillStops(@TempDir Path folder) throws IOException {
    Path backups = Files.createDirectory(folder.resolve("backups"));
    ClusterProcesses cluster =
        CLUSTERS.open(new Loopback(), "--backup.to=" + backups, "--backup.continuous");
    ClusterNode alone = cluster.add();
    SickMachine machine = new SickMachine(folder);
    alone.inProcess(false);
    alone.environment(machine.environment());
    cluster.startAlone(alone);
    cluster.awaitReady(List.of(alone));
    machine.hangSyncsOf(backups.toString());
    assertEquals(201, alone.client().put("a", "1").status());

    assertNames(
        awaitAlarm(alone, "backup_stalled", PROMPTLY), "the continuous backup has stored nothing");
    assertEquals(0, alone.stop());
  }

  @Test
  void twoClocksDisagreeUntilTheWrongOneIsSet(@TempDir Path folder) throws IOException {
    ClusterProcesses cluster = CLUSTERS.open(new Loopback());
    ClusterNode right = cluster.add();
    ClusterNode late = cluster.add();
    SickMachine machine = new SickMachine(folder);
    machine.setClockAhead(Duration.ofHours(-3));
    late.inProcess(false);
    late.environment(machine.environment());
    cluster.startAll();

    String status = awaitAlarm(right, "clocks_disagree", PROMPTLY);
    assertNames(status, "of this node and of n2");
    assertFalse(status.contains("clock_wrong"), status);
    Await.until(
        PROMPTLY,
        "a write",
        () -> right.client().call("PUT", "/keys/cart?ttl=1h", "ann").status() == 201);

    machine.repair();
    awaitNoAlarm(cluster.nodes());
    Await.until(
        PROMPTLY,
        "the key has its hour",
        () ->
            Math.abs(late.client().get("/keys/cart/ttl").json().number("ttl_seconds") - 3_500)
                <= 100);
  }

  @Test
  void aKeyKeepsItsLifetimeIfTheServerIsKilledSoonAfterItsClockWasSet(@TempDir Path folder)
      throws IOException {
    ClusterProcesses cluster = CLUSTERS.open(new Loopback());
    ClusterNode alone = cluster.add();
    SickMachine machine = new SickMachine(folder);
    machine.setClockAhead(Duration.ofHours(-3));
    alone.inProcess(false);
    alone.environment(machine.environment());
    cluster.startAlone(alone);
    cluster.awaitReady(List.of(alone));
    assertEquals(201, alone.client().call("PUT", "/keys/short?ttl=1h", "1").status());
    assertEquals(201, alone.client().call("PUT", "/keys/long?ttl=5h", "1").status());
    machine.repair();
    Path mark = alone.folder().resolve("data/clock-jump");
    Await.until(PROMPTLY, "the jump is stored", () -> Files.exists(mark));

    alone.kill();
    alone.restart();

    Map.of("short", 3_500, "long", 17_900)
        .forEach(
            (key, seconds) ->
                Await.until(
                    PROMPTLY,
                    key + " has its lifetime",
                    () -> {
                      NodeResponse left = alone.client().get("/keys/" + key + "/ttl");
                      return left.status() == 200
                          && Math.abs(left.json().number("ttl_seconds") - seconds) <= 100;
                    }));
    Await.until(PROMPTLY, "the jump is forgotten", () -> Files.notExists(mark));
  }

  @Test
  void aShardWithoutAQuorumIsNamed() throws IOException {
    ClusterProcesses cluster = CLUSTERS.open(new Loopback(), "--shards.replicas=2");
    cluster.form(3);
    new ShardAdmin(cluster.awaitLeader()).split("s");
    List<ClusterNode> holders =
        cluster.nodes().stream()
            .filter(node -> Files.exists(node.folder().resolve("data/shards/1")))
            .toList();
    holders.getFirst().kill();

    assertNames(
        awaitAlarm(holders.getLast(), "group_stalled", PROMPTLY),
        "shard 1 has taken no writes",
        holders.getFirst() + " does not answer");

    holders.getFirst().restart();
    awaitNoAlarm(cluster.nodes());
  }

  @Test
  void aMovedMemberNamesTheCauseEvenIfTheLeaderStays(@TempDir Path folder) throws IOException {
    ClusterProcesses cluster = CLUSTERS.open(new Loopback());
    cluster.form(3);
    ClusterNode leader = cluster.awaitLeader();
    List<ClusterNode> others = cluster.nodes().stream().filter(node -> node != leader).toList();
    ClusterNode moved = others.getFirst();
    moved.stop();
    Folders.copy(moved.folder(), folder.resolve("copy"));
    Folders.copy(folder.resolve("copy"), moved.folder());
    others.getLast().kill();
    moved.restart();

    assertNames(awaitAlarm(moved, "vote_withheld", PROMPTLY), "raftkv recover --confirm-move");
    assertTrue(moved.client().get("/ready").body().contains("--confirm-move"));
  }

  @Test
  void aMovedMemberVotesOnceTheMoveIsConfirmed(@TempDir Path folder) throws IOException {
    ClusterProcesses cluster = CLUSTERS.open(new Loopback());
    cluster.form(3);
    ClusterNode kept = cluster.node("n1");
    ClusterNode moved = cluster.node("n2");
    cluster.node("n3").kill();
    Await.until(PROMPTLY, "a write", () -> kept.client().put("a", "1").status() == 201);
    moved.stop();
    Folders.copy(moved.folder(), folder.resolve("copy"));
    Folders.copy(folder.resolve("copy"), moved.folder());
    awaitAlarm(kept, "no_leader", PROMPTLY); // a leader could tell it what it lacks
    moved.restart();

    assertNames(awaitAlarm(moved, "vote_withheld", PROMPTLY), "raftkv recover --confirm-move");
    Await.until(
        PROMPTLY,
        "the cause",
        () -> kept.client().get("/ready").body().contains("n2, where the log is a copy"));
    String[] command = {
      "recover",
      "--confirm-move",
      moved.folder() + "/data",
      "--raft-dir=" + moved.folder() + "/raft"
    };
    assertEquals(1, ToolRun.of(command).code(), "the node still runs");
    moved.stop();
    ToolRun.of(command).assertSucceeded();
    moved.restart();

    cluster.awaitReady(List.of(kept, moved));
    assertEquals("1", moved.client().read("a").body());
  }

  @Test
  void aServerWhoseLogVanishesRefusesWritesAndKeepsItsKeys() throws IOException {
    ClusterProcesses cluster = CLUSTERS.open(new Loopback());
    ClusterNode alone = cluster.add();
    cluster.startAlone(alone);
    cluster.awaitReady(List.of(alone));
    assertEquals(201, alone.client().put("a", "1").status());
    Path log = alone.folder().resolve("data/wal");
    Path away = Files.move(log, alone.folder().resolve("away"));

    assertNames(awaitAlarm(alone, "log_stalled", PROMPTLY), "has vanished", "kvcli backup");
    assertEquals(503, alone.client().put("b", "2").status());
    assertEquals("1", alone.client().read("a").body());
    assertEquals(200, alone.client().get("/admin/backup").status());

    Files.move(away, log);
    awaitNoAlarm(List.of(alone));
    assertEquals(201, alone.client().put("b", "2").status());
    alone.stop();
    Files.move(log, away);
    Files.createFile(Files.createDirectory(log).resolve(".keep"));
    assertNames(
        String.valueOf(assertThrows(RuntimeException.class, alone::restart).getMessage()),
        "mount the log's disk");
  }

  @Test
  void aClusterStartsFromACopyInTwoPasses(@TempDir Path folder) throws IOException {
    ClusterProcesses cluster = CLUSTERS.open(new Loopback());
    cluster.form(3);
    for (ClusterNode node : cluster.nodes()) {
      Shell.expect("cp", "-a", node.folder().toString(), folder.resolve(node.name()).toString());
    }
    assertEquals(
        200, cluster.awaitLeader().client().post("/cluster/leadership/stepdown", "").status());
    Await.until(
        PROMPTLY, "a write", () -> cluster.node("n1").client().put("a", "1").status() == 201);
    for (ClusterNode node : cluster.nodes()) {
      node.stop();
      Shell.expect("cp", "-a", node.folder() + "/.", folder.resolve(node.name()).toString());
      Folders.copy(folder.resolve(node.name()), node.folder());
    }

    for (ClusterNode node : cluster.nodes()) {
      node.restart();
    }

    cluster.awaitReady(cluster.nodes());
    assertEquals("1", cluster.node("n3").client().read("a").body());
  }
}
