package io.raftkv.system.operations;

import static io.raftkv.system.operations.Features.pick;
import static io.raftkv.system.operations.Mistake.KILL;
import static io.raftkv.system.operations.Mistake.REPEAT;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.ShardAdmin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The procedures that undo or erase writes in a running store. */
record DataSteps(Deployment deployment, Mistake mistake) {
  private static final String COMPACT = "/admin/compact";
  private static final String SET_ASIDE = ".*\\.rkv\\.bad.*|wal\\.migrated-.*|lost-writes";

  /** Deletes a prefix by accident, writes on, and reverts the prefix. */
  void revert() throws IOException {
    Clients clients = deployment.clients();
    Model model = deployment.model();
    Site site = deployment.primary();
    String prefix = pick(deployment.random(), Clients.PREFIXES);
    // A revert of 2,000 keys takes several requests, between which it can be killed.
    List<String> bulk =
        IntStream.range(0, mistake == KILL ? 2000 : 3).mapToObj(i -> prefix + "bulk/" + i).toList();
    clients.write(bulk, clients.text(32));
    Instant moment = Model.moment();
    site.call("DELETE", "/keys?prefix=" + prefix, "", "Idempotency-Key", UUID.randomUUID() + "/1");
    Map<String, String> deleted = model.now();
    deleted.keySet().removeIf(key -> !key.startsWith(prefix));
    deleted.keySet().forEach(key -> model.acknowledged(key, null));
    clients.write();

    List<String> command = new ArrayList<>(List.of("revert", prefix, "--to=" + moment, "--yes"));
    Map<String, String> expected = model.now();
    if (deployment.random().nextBoolean()) {
      command.add("--keep-created");
    } else {
      expected.keySet().removeIf(key -> key.startsWith(prefix));
    }
    deleted.forEach(expected::putIfAbsent);
    if (mistake == KILL) {
      ClusterNode node = site.leader();
      deployment
          .commands()
          .killKvcli(command, () -> node.client().read(bulk.getFirst()).status() == 200);
      if (!Clients.awaitKeys(node).keySet().containsAll(bulk)) {
        deployment.note("the history ends before the revert goes on");
        compact(site);
      }
    } else if (mistake == REPEAT) {
      deployment.commands().kvcli(site, command);
    }
    deployment.commands().awaitKvcli(site, command.toArray(String[]::new));
    model.reset(expected);
    deployment.checks().primaryNodes();
    clients.write(bulk, null);
  }

  /** Erases a leaked secret as docs/values-on-disk.md says, and searches all nodes for it. */
  void erase() throws IOException {
    for (ClusterNode node : deployment.running()) {
      for (Path copy : filesSetAside(node)) {
        deployment.note("delete " + node.folder().relativize(copy) + " of " + node);
        ClusterNode.delete(copy);
      }
    }
    Clients clients = deployment.clients();
    String key = pick(deployment.random(), Clients.PREFIXES) + "secret-" + UUID.randomUUID();
    String secret = clients.value();
    clients.write(List.of(key), secret);
    Instant leaked = Model.moment();
    clients.fillBlocks();
    deployment.primary().call("POST", "/admin/snapshot", "");
    deployment.checks().primaryNodes();
    Checks.require(
        deployment.features().encryption()
            == filesWith(secret, deployment.primary().leader()).isEmpty(),
        "the search must find the secret unless it is encrypted");
    boolean moves = deployment.primary().hasShards() && !key.startsWith(Clients.SHARDED);
    if (moves) {
      new ShardAdmin(deployment.primary().leader()).split(key);
    }
    long revision = clients.write(List.of(key), deployment.random().nextBoolean() ? null : "new");
    deployment.note("erase " + secret.substring(0, 32) + " of " + key + " up to " + revision);
    clients.write();
    // A compaction up to the key's revision must also do, unless it is refused or the key has
    // moved.
    NodeClient leader = deployment.primary().leader().client().within(Site.TIMEOUT);
    if (moves || leader.post(COMPACT, "{\"revision\":" + revision + "}").status() != 200) {
      compact(deployment.primary());
    }
    clients.write();
    deployment.checks().allNodes();
    if (deployment.hasStandby() && deployment.primary().hasShards()) {
      compact(deployment.standby());
    }
    eraseAllNodes();
    for (ClusterNode node : deployment.running()) {
      List<Path> files = filesWith(secret, node);
      Checks.require(files.isEmpty(), "a complete erasure has left the secret in " + files);
      // Only this check sees a secret in encrypted files.
      Checks.require(
          !node.client()
              .get("/keys/" + key + "?consistency=stale&at=" + leaked)
              .body()
              .equals(secret),
          node + " serves the secret after a complete erasure");
    }
  }

  /** Returns the files that earlier steps have left to the operator. No erasure ends with them. */
  private static List<Path> filesSetAside(ClusterNode node) {
    return Await.value(
        Site.TIMEOUT,
        "a listing",
        () -> {
          try (Stream<Path> files = Files.walk(node.folder())) {
            return files.filter(file -> file.toFile().getName().matches(SET_ASIDE)).toList();
          } catch (UncheckedIOException removedMeanwhile) {
            return null;
          }
        });
  }

  private static List<Path> filesWith(String secret, ClusterNode node) {
    return Await.value(
        Site.TIMEOUT, "a search", () -> Folders.containing(node.folder(), secret.substring(0, 32)));
  }

  private static void compact(Site site) {
    site.call("POST", COMPACT, "{\"all\":true}");
  }

  private void eraseAllNodes() throws IOException {
    String series = "raftkv_value_erasure_timestamp_seconds";
    Map<ClusterNode, String> before = new HashMap<>();
    for (ClusterNode node : deployment.running()) {
      before.put(node, Site.metric(node, series));
      Site.call(node, "POST", "/admin/erase", "");
    }
    if (mistake != Mistake.NONE) {
      ClusterNode node = pick(deployment.random(), deployment.running());
      Await.pass(Duration.ofMillis(deployment.random().nextInt(1500)));
      if (mistake == KILL) {
        deployment.note("kill " + node);
        node.kill();
        deployment.sites().forEach(Site::start);
      } else {
        Site.call(node, "POST", "/admin/erase", "");
      }
    }
    before.forEach(
        (node, former) ->
            Await.until(
                Site.TIMEOUT,
                "a complete erasure at " + node,
                () -> !Site.metric(node, series).equals(former)));
  }
}
