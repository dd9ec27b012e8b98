package io.raftkv.system.operations;

import static io.raftkv.system.operations.Commands.concat;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.KvCliProcess.Ended;
import io.raftkv.system.harness.NodeClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The rules that hold whatever the step and the mistake. */
record Checks(Deployment deployment) {
  /** The time for which clients try a node that was started by mistake. */
  private static final Duration OBSERVATION = Duration.ofSeconds(3);

  static void require(boolean holds, String finding) {
    if (!holds) {
      throw new AssertionError(finding);
    }
  }

  /** Checks that all nodes have the acknowledged writes, and that only the primary takes more. */
  void allNodes() throws IOException {
    Model model = deployment.model();
    primaryNodes();
    if (deployment.hasStandby()) {
      onePrimary();
      for (ClusterNode node : deployment.standby().nodes()) {
        Await.until(
            Site.TIMEOUT,
            "the standby " + node + " has all writes",
            () -> model.differingKeys(model.now(), Clients.staleKeys(node.client())).isEmpty());
      }
    }
    deployment.running().forEach(this::noAnonymousReads);
  }

  void primaryNodes() {
    for (ClusterNode node : deployment.primary().running()) {
      deployment.model().check(deployment.model().now(), Clients.awaitKeys(node), node.name());
    }
  }

  /**
   * Checks that the primary's nodes have the values of an earlier moment that were replaced since.
   */
  void history(Instant moment) {
    Model model = deployment.model();
    Map<String, String> then = model.at(moment);
    then.keySet().retainAll(model.differingKeys(then, model.now()));
    for (ClusterNode node : deployment.primary().running()) {
      Map<String, String> served = new TreeMap<>();
      for (String key : then.keySet()) {
        served.put(key, Site.call(node, "GET", "/keys/" + key + "?at=" + moment, "").body());
      }
      model.check(then, served, "the history of " + node);
    }
  }

  void onePrimary() throws IOException {
    for (ClusterNode node : deployment.standby().running()) {
      require(!deployment.clients().tryWrite(node), node + " takes writes beside the primary");
      require(
          node.client().get("/ready?primary=true").status() != 200,
          node + " calls itself a primary");
      require(
          keysIfServed(node.client()).orElse(Map.of()).isEmpty(),
          node + " serves a linearizable read beside the primary");
    }
  }

  private void noAnonymousReads(ClusterNode node) {
    if (deployment.features().auth()) {
      require(showsNoKeys(node.client().with()), node + " shows the keys without credentials");
    }
  }

  /** The read is stale, because a standby refuses any other. */
  private static boolean showsNoKeys(NodeClient client) {
    try {
      return Clients.staleKeys(client.within(Duration.ofSeconds(1))).isEmpty();
    } catch (IOException refused) {
      return true;
    }
  }

  private static Optional<Map<String, String>> keysIfServed(NodeClient client) {
    try {
      return Optional.of(Clients.keys(client.within(Duration.ofSeconds(1))));
    } catch (IOException refused) {
      return Optional.empty();
    }
  }

  /**
   * Starts a node by mistake, and ends it. It may refuse or serve, but must not mislead clients.
   *
   * @return whether the node has started
   */
  boolean mistakenStart(ClusterNode node, List<String> flags) throws IOException {
    Map<Path, Integer> before = Folders.checksums(node.folder());
    try {
      node.start(flags);
    } catch (IllegalArgumentException | IllegalStateException refusal) {
      deployment.note("refused: " + refusal.getMessage());
      Folders.checkUnchanged(node.folder(), before, String.valueOf(refusal.getMessage()));
      return false;
    }
    observe(node);
    deployment.note(node + " has started: " + node.client().get("/ready"));
    node.stop();
    return true;
  }

  /** Checks for a while that a node gives right responses or none. */
  void observe(ClusterNode node) throws IOException {
    Model model = deployment.model();
    for (long end = System.nanoTime() + OBSERVATION.toNanos(); System.nanoTime() < end; ) {
      noAnonymousReads(node);
      if (deployment.hasStandby() && deployment.standby().nodes().contains(node)) {
        onePrimary();
      } else {
        Optional<Map<String, String>> keys = keysIfServed(node.client());
        keys.ifPresent(served -> model.check(model.now(), served, node.name()));
        if (deployment.clients().tryWrite(node) && keys.isPresent()) {
          return;
        }
      }
      Await.pass(Duration.ofMillis(300));
    }
  }

  /** Runs a tool. A refusal must not change the folder. */
  static Ended attempt(Path folder, Supplier<Ended> tool) throws IOException {
    Map<Path, Integer> before = Folders.checksums(folder);
    Ended ended = tool.get();
    if (ended.code() != 0) {
      Folders.checkUnchanged(folder, before, ended.err());
    }
    return ended;
  }

  /** Waits until the continuous backup claims all writes up to a moment, and returns its place. */
  List<String> awaitHealthyBackup(Instant moment) {
    Site site = deployment.primary();
    return Await.value(
        Site.TIMEOUT,
        "a healthy backup of " + moment,
        () -> {
          Fields state = site.leader().client().get("/admin/backups").json();
          Fields continuous = state.object("continuous");
          if (continuous.has("failure")
              || !Instant.parse(continuous.text("complete_at")).isAfter(moment)) {
            throw new IOException(state.toString());
          }
          return List.of(
              "--from=" + site.backups(), "--store=" + state.text("newest").split("-", -1)[1]);
        });
  }

  /** Checks that the continuous backup becomes healthy, and then has all acknowledged writes. */
  List<String> continuousBackup() throws IOException {
    Instant moment = Model.moment();
    deployment.clients().write(); // an idle store would wait ten seconds
    List<String> place = awaitHealthyBackup(moment);
    backup(moment, concat(place, "--to=latest"));
    return place;
  }

  /** Checks that a backup has all writes before a moment. */
  void backup(Instant moment, List<String> source) throws IOException {
    List<String> export = new ArrayList<>(source);
    export.addFirst("export");
    Ended ended = deployment.commands().tool(export);
    require(ended.code() == 0, "a backup that looks healthy cannot be read: " + ended.err());
    Map<String, String> keys = new TreeMap<>();
    for (String line : ended.out().lines().toList()) {
      Fields entry = Fields.of(line);
      keys.put(entry.text("key"), entry.text("value"));
    }
    deployment.model().checkCompleteUntil(moment, keys, "a backup that looks healthy");
  }
}
