package io.raftkv.system.operations;

import static io.raftkv.system.operations.Commands.concat;
import static io.raftkv.system.operations.Features.pick;
import static io.raftkv.system.operations.Mistake.HALF_COPY;
import static io.raftkv.system.operations.Mistake.HIDDEN_TARGET;
import static io.raftkv.system.operations.Mistake.MISSING_SETTING;
import static io.raftkv.system.operations.Mistake.OLD_FOLDER;
import static io.raftkv.system.operations.Mistake.OLD_NODE;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.KvCliProcess.Ended;
import io.raftkv.system.harness.NodeResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** The procedures in which an offline tool makes the folders of a new store. */
record NewStoreSteps(Deployment deployment, Mistake mistake) {
  /** Restores a downloaded backup, the newest stored one, or a moment of the continuous backup. */
  void restore() throws IOException {
    Site site = deployment.primary();
    boolean needsTarget = mistake == HIDDEN_TARGET || mistake == MISSING_SETTING;
    int kind = mistake == HALF_COPY ? 0 : deployment.random().nextInt(needsTarget ? 1 : 0, 3);
    Path file = deployment.newPath("backup.rkv");
    List<String> command = new ArrayList<>(List.of("restore"));
    command.addAll(kind == 0 ? List.of("--from=" + file) : deployment.checks().continuousBackup());
    Instant moment = Model.moment();
    switch (kind) {
      case 0 -> deployment.commands().awaitKvcli(site, "backup", file.toString());
      case 1 ->
          command.set(
              1,
              command.get(1) + "/" + site.call("POST", "/admin/backups", "").json().text("newest"));
      default -> {
        command.add("--to=" + moment);
        // For a cluster, the tool refuses a moment in the newest file.
        deployment.checks().continuousBackup();
        deployment.checks().continuousBackup();
      }
    }
    deployment.clients().write();
    replaceStore(command, file, deployment.model().at(moment), () -> {});
  }

  /** Saves a snapshot in etcd's format, and converts it. */
  void convert() throws IOException {
    Path file = deployment.newPath("etcd.db");
    Files.write(file, Await.value(Site.TIMEOUT, "a snapshot for etcd", this::etcdSnapshot));
    Path secret = Files.writeString(deployment.newPath("secret"), deployment.clients().text(32));
    List<String> command =
        List.of("convert", "--from-etcd=" + file, "--token-secret-file=" + secret);
    replaceStore(command, file, deployment.model().now(), this::createApiKey);
  }

  private byte[] etcdSnapshot() throws IOException {
    ClusterNode node = deployment.primary().leader();
    String target = "http://" + node.etcdAddress() + "/v3/maintenance/snapshot";
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (String line : Site.call(node, "POST", target, "{}").body().lines().toList()) {
      bytes.writeBytes(Base64.getDecoder().decode(Fields.of(line).object("result").text("blob")));
    }
    return bytes.toByteArray();
  }

  /** Gives both sites a new API key, because etcd's snapshots have none. */
  private void createApiKey() throws IOException {
    if (deployment.features().auth()) {
      Site site = deployment.primary();
      site.nodes().forEach(ClusterNode::identify);
      String login = "{\"username\":\"admin\",\"password\":\"" + Site.PASSWORD + "\"}";
      String token = site.call("POST", "/auth/login", login).json().text("token");
      NodeResponse created =
          site.call(
              "POST",
              "/auth/api-keys",
              "{\"name\":\"operator\",\"role\":\"admin\"}",
              "Authorization",
              "Bearer " + token);
      deployment.useApiKey(created.json().text("key"));
      if (deployment.hasStandby()) {
        deployment.standby().wipe();
        deployment.standby().renewTarget();
        site.stop();
        site.start();
      }
    }
  }

  /** Replaces the folder of each node with one that the command makes from its source. */
  private void replaceStore(
      List<String> command, Path source, Map<String, String> state, Deployment.Action afterStart)
      throws IOException {
    Site site = deployment.primary();
    ClusterNode first = site.nodes().getFirst();
    ClusterNode last = site.nodes().getLast();
    site.kill();
    if (mistake == OLD_FOLDER) {
      Checks.require(!attempt(first, forNode(command, first)), "the tool has overwritten a store");
    }
    if (mistake == OLD_NODE && deployment.random().nextBoolean()) {
      deployment.note("the old node is from an earlier run of the same command");
      site.wipe();
      site.nodes().forEach(node -> run(forNode(command, node)));
      site.start("--backup.", "--standby.");
      afterStart.run();
      deployment.clients().write();
      site.kill();
    }
    Path old = deployment.copyOf(last.folder());
    site.wipe();
    runWithMistake(first, forNode(command, first), source);
    site.nodes().stream().skip(1).forEach(node -> run(forNode(command, node)));
    deployment.model().reset(state);
    site.renewTarget();
    site.start();
    afterStart.run();
    finish(last, old);
  }

  private List<String> forNode(List<String> command, ClusterNode node) {
    Site site = deployment.primary();
    List<String> all = concat(command, "--data-dir=" + data(node));
    String members = ClusterProcesses.initialCluster(site.nodes());
    return site.isCluster()
        ? concat(all, "--node-id=" + node, "--initial-cluster=" + members)
        : all;
  }

  /** Makes a new cluster from the one node that is left. */
  void recover() throws IOException {
    Site site = deployment.primary();
    ClusterNode survivor = site.nodes().getFirst();
    ClusterNode lost = site.nodes().getLast();
    boolean hasShards = site.hasShards();
    deployment.checks().primaryNodes(); // the survivor has all writes after that
    Map<String, String> state = deployment.model().now();
    site.kill();
    if (mistake == OLD_FOLDER) {
      Path earlier = deployment.copyOf(survivor.folder());
      site.start();
      deployment.clients().write();
      site.kill();
      Folders.copy(earlier, survivor.folder());
    }
    List<String> command = List.of("recover", "--force-new-cluster", data(survivor));
    Path old = deployment.copyOf(lost.folder());
    if (hasShards) {
      Checks.require(!attempt(survivor, command), "one node with shards was recovered by force");
      Path rescued = survivor.folder().resolve("rescued.rkv");
      runWithMistake(
          survivor,
          List.of("recover", "--to-backup=" + rescued, data(survivor)),
          survivor.folder());
      List<String> restore = List.of("restore", "--from=" + deployment.copyOf(rescued));
      site.wipe();
      site.nodes().forEach(node -> run(forNode(restore, node)));
    } else {
      runWithMistake(survivor, command, survivor.folder());
      for (ClusterNode node : site.nodes().subList(1, site.nodes().size())) {
        node.wipe();
      }
    }
    deployment.model().reset(state);
    site.renewTarget();
    site.start();
    finish(lost, old);
  }

  /** Makes a cluster of a standalone server. */
  void migrate() throws IOException {
    Site site = deployment.primary();
    ClusterNode node = site.nodes().getFirst();
    site.stop();
    runWithMistake(node, List.of("migrate", data(node)), node.folder());
    site.growTo(pick(deployment.random(), List.of(1, 3)));
    site.start();
  }

  /**
   * Lets an old node come back if that is the mistake, and lets the standby follow the new store.
   */
  private void finish(ClusterNode node, Path oldFolder) throws IOException {
    deployment.checks().primaryNodes();
    if (mistake == OLD_NODE) {
      deployment.clients().write();
      new NodeSteps(deployment, mistake).bringBack(node, oldFolder);
    }
    if (deployment.hasStandby()) {
      deployment.standby().launch();
      new SiteSteps(deployment, Mistake.NONE).follow();
    }
  }

  /**
   * Runs a tool with the mistake, and again without it if the tool has refused. The operator
   * believes a tool that reports success, so the later checks find a false one.
   */
  private void runWithMistake(ClusterNode node, List<String> command, Path source)
      throws IOException {
    switch (mistake) {
      case KILL -> {
        deployment.commands().killTool(command, node.folder());
        attempt(node, command); // may refuse if the killed tool had done its work
      }
      case REPEAT -> {
        run(command);
        attempt(node, command);
      }
      case HALF_COPY -> {
        Path whole = deployment.copyOf(source);
        deployment.note(Folders.leaveHalfCopied(source, deployment.random()));
        Ended ended = Checks.attempt(node.folder(), () -> deployment.commands().tool(command));
        boolean announcesLoss = ended.out().matches("(?s).*acknowledged (more )?entries.*");
        if (ended.code() != 0 || announcesLoss) {
          Folders.copy(whole, source);
          run(command);
        }
      }
      case MISSING_SETTING -> {
        Checks.require(
            Checks.attempt(node.folder(), () -> deployment.commands().toolWithoutKey(command))
                    .code()
                != 0,
            "the tool needs no master key");
        run(command);
      }
      case HIDDEN_TARGET -> {
        deployment.withHiddenTarget(
            () -> Checks.require(!attempt(node, command), "the tool needs no backup"));
        run(command);
      }
      default -> run(command);
    }
  }

  private boolean attempt(ClusterNode node, List<String> command) throws IOException {
    return Checks.attempt(node.folder(), () -> deployment.commands().tool(command)).code() == 0;
  }

  private void run(List<String> command) {
    Commands.output(deployment.commands().tool(command));
  }

  private static String data(ClusterNode node) {
    return node.folder().resolve("data").toString();
  }
}
