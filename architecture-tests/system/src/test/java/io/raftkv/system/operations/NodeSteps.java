package io.raftkv.system.operations;

import static io.raftkv.system.operations.Commands.concat;
import static io.raftkv.system.operations.Features.pick;
import static io.raftkv.system.operations.Mistake.HALF_COPY;
import static io.raftkv.system.operations.Mistake.KILL;
import static io.raftkv.system.operations.Mistake.MISSING_SETTING;
import static io.raftkv.system.operations.Mistake.OLD_FOLDER;
import static io.raftkv.system.operations.Mistake.OLD_NODE;
import static io.raftkv.system.operations.Mistake.REPEAT;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.KvCliProcess.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The procedures that stop, start and replace single nodes. */
record NodeSteps(Deployment deployment, Mistake mistake) {
  /** Stops a node of either site, and starts it with a copy of its folder. */
  void move() throws IOException {
    RandomGenerator random = deployment.random();
    // A sole primary cannot know that its folder is old.
    boolean needsStandby = mistake == OLD_FOLDER && deployment.primary().nodes().size() == 1;
    Site site = needsStandby ? deployment.standby() : pick(random, deployment.sites());
    ClusterNode node = pick(random, site.nodes());
    for (int i = 0; mistake == HALF_COPY && i < 2; i++) { // both snapshots shall need value files
      Site.call(node, "POST", "/admin/snapshot", "");
      deployment.clients().write();
    }
    deployment.note("stop " + node);
    node.stop();
    Path original = deployment.moveAside(node.folder());
    Folders.copy(original, node.folder());
    switch (mistake) {
      case KILL -> killStart(site, node);
      case OLD_FOLDER -> {
        site.start();
        deployment.clients().write();
        deployment.checks().allNodes();
        node.kill();
        Folders.copy(original, node.folder());
        if (site.nodes().size() == 1) {
          site.restartWithNewTarget();
        }
      }
      case HALF_COPY -> {
        Path snapshots = node.folder().resolve("data/snapshots");
        for (Path part : List.of(snapshots, snapshots, snapshots, node.folder(), node.folder())) {
          if (!Folders.checksums(part).isEmpty()) {
            startHalfCopied(site, node, part);
          }
        }
      }
      case MISSING_SETTING -> {
        List<String> settings =
            new ArrayList<>(
                List.of("--encryption.", "--raft.", "--raft.node-id", "--storage.", "--standby."));
        if (!site.equals(deployment.primary())) {
          settings.add("--auth."); // at a primary, that is the way to switch access control off
        }
        settings.removeIf(setting -> site.flags(node, setting).equals(site.flags(node)));
        startWithout(site, node, pick(random, settings));
      }
      default -> {
        Ended verified =
            deployment
                .commands()
                .tool(List.of("verify", "--data-dir=" + node.folder().resolve("data")));
        // A node may keep a half-copied file that it does not need.
        Checks.require(
            verified.code() == 0 || deployment.journal().contains(HALF_COPY.name()),
            verified.out());
      }
    }
    site.start();
  }

  /** Starts a node without a file of this part, and copies again what the node has refused. */
  private void startHalfCopied(Site site, ClusterNode node, Path part) throws IOException {
    Path whole = deployment.copyOf(node.folder());
    deployment.note(Folders.leaveHalfCopied(part, deployment.random()));
    Map<Path, Integer> before = Folders.checksums(node.folder());
    if (!deployment.checks().mistakenStart(node, site.flags(node))) {
      Checks.require(
          site.nodes().size() == 1 || !part.endsWith("snapshots"),
          node + " was refused although the other members have its data");
      Folders.copy(whole, node.folder());
      return;
    }
    // A node starts without a shard that it refuses, and must leave that shard's files unchanged.
    Map<Path, Integer> after = Folders.checksums(node.folder());
    for (Path file : Folders.checksums(whole).keySet()) {
      String shard = file.toString().replaceFirst(".*(/shards/\\d+/).*", "$1");
      if (shard.startsWith("/shards/")
          && Stream.concat(before.keySet().stream(), after.keySet().stream())
              .filter(path -> path.toString().contains(shard))
              .allMatch(path -> Objects.equals(before.get(path), after.get(path)))) {
        Folders.copy(whole.resolve(file), node.folder().resolve(file));
      }
    }
  }

  private void startWithout(Site site, ClusterNode node, String setting) throws IOException {
    deployment.note("start " + node + " without " + setting);
    deployment.checks().mistakenStart(node, site.flags(node, setting));
  }

  /** Starts a node as a process, and sends it SIGKILL while it changes its folder. */
  private void killStart(Site site, ClusterNode node) throws IOException {
    node.inProcess(false);
    node.start(site.flags(node));
    Folders.awaitChanges(
        node.folder(),
        deployment.random().nextInt(1, 8),
        () -> node.isRunning() && !node.logOfLastStart().contains(" http="));
    deployment.note("kill -9 " + node);
    node.kill();
    node.inProcess(true);
  }

  /** Adds a node under a new name, and removes another one. */
  void replaceMember() throws IOException {
    Site site = deployment.primary();
    ClusterNode old = pick(deployment.random(), site.nodes());
    old.stop();
    Path oldFolder = deployment.copyOf(old.folder());
    site.start();
    ClusterNode added = site.add();
    deployment.note(added + " replaces " + old);
    if (mistake == OLD_FOLDER) {
      Folders.copy(oldFolder, added.folder());
      deployment.checks().mistakenStart(added, site.flags(added));
      added.wipe();
    } else if (mistake == KILL) {
      killStart(site, added);
    }
    deployment.clients().writeDuring(() -> swap(site, old));
    if (mistake == REPEAT) {
      deployment.commands().kvcli(site, List.of("cluster", "remove", old.name()));
    } else if (mistake == OLD_NODE) {
      Folders.copy(oldFolder, old.folder());
      deployment.checks().mistakenStart(old, old.flags());
    }
    if (deployment.hasStandby()) { // its standby.peer has changed
      deployment.standby().stop();
      deployment.standby().start();
    }
  }

  private void swap(Site site, ClusterNode old) throws IOException {
    site.start();
    site.remove(old);
    if (site.hasShards()) {
      deployment.commands().awaitKvcli(site, "shard", "balance", "--drain", old.name());
    }
    Await.until(
        Site.TIMEOUT,
        "the removal of " + old,
        () ->
            deployment.commands().kvcli(site, List.of("cluster", "remove", old.name())).code() == 0
                || !site.call("GET", "/cluster/nodes", "").body().contains("\"" + old + "\""));
    old.stop();
    awaitReplicas(site);
  }

  /** Starts a member with an empty folder. */
  void replaceDisk() throws IOException {
    Site site = deployment.primary();
    ClusterNode node = pick(deployment.random(), site.nodes());
    deployment.note(node + " loses its disk");
    node.kill();
    Path old = deployment.moveAside(node.folder());
    if (mistake == KILL) {
      killStart(site, node);
    } else if (mistake == MISSING_SETTING) {
      startWithout(
          site,
          node,
          pick(
              deployment.random(),
              List.of("--raft.join-addr", "--raft.initial-cluster", "--raft.cluster-token")));
    }
    deployment.clients().writeDuring(site::start);
    awaitReplicas(site);
    if (mistake == OLD_NODE) {
      bringBack(node, old);
    }
  }

  static void awaitReplicas(Site site) throws IOException {
    if (site.hasShards()) {
      for (ClusterNode node : site.nodes()) {
        Await.until(
            Site.TIMEOUT,
            node + " has its replica, and misses none",
            () ->
                !Folders.files(node.folder().resolve("data/shards")).isEmpty()
                    && Site.metric(node, "raftkv_shards_missing_replicas").endsWith(" 0.0"));
      }
    }
  }

  /** Starts a node of the primary with a former folder, and then again with its present one. */
  void bringBack(ClusterNode node, Path oldFolder) throws IOException {
    deployment.note(node + " comes back with " + oldFolder);
    node.stop();
    Path present = deployment.moveAside(node.folder());
    Folders.copy(oldFolder, node.folder());
    deployment.checks().mistakenStart(node, deployment.primary().flags(node));
    Folders.copy(present, node.folder());
    deployment.primary().start();
  }

  /** Rotates the master key, and checks that a node does not need the former keys afterwards. */
  void rotateKey() throws IOException {
    Site site = pick(deployment.random(), deployment.sites());
    ClusterNode node = pick(deployment.random(), site.nodes());
    if (mistake == REPEAT) {
      rotate();
    } else if (mistake != Mistake.NONE) {
      node.kill();
    }
    Path newKey = Files.writeString(deployment.newPath("key"), rotate());
    List<String> onlyNewKey =
        concat(site.flags(node, "--encryption."), "--encryption.key=file:" + newKey);
    if (mistake == KILL) {
      killStart(site, node);
    } else if (mistake == MISSING_SETTING) {
      deployment.checks().mistakenStart(node, onlyNewKey);
    }
    site.start();
    deployment.checks().allNodes();
    node.stop();
    node.start(onlyNewKey);
    deployment.checks().allNodes();
    node.stop();
    site.start();
  }

  private String rotate() throws IOException {
    String series = "raftkv_encryption_info";
    Map<ClusterNode, String> before = new HashMap<>();
    deployment.running().forEach(node -> before.put(node, Site.metric(node, series)));
    String key = deployment.addMasterKey();
    before.forEach(
        (node, former) ->
            Await.until(
                Site.TIMEOUT,
                node + " has the new key",
                () -> !Site.metric(node, series).equals(former)));
    return key;
  }
}
