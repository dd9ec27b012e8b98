package io.raftkv.system.operations;

import static io.raftkv.system.operations.Features.pick;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterTls;
import io.raftkv.system.harness.KvCliProcess.Ended;
import io.raftkv.testkit.tls.TestCa;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The oversights of an operator that leave a cluster serving, so that only an alarm tells of them.
 */
record OversightSteps(Deployment deployment, Mistake mistake) {
  /** The time until a difference of settings is an alarm, with some to spare. */
  private static final Duration SETTLING = Duration.ofMinutes(4);

  /** Gives a member a new disk, and starts it without a setting of the others. */
  void forgetSetting() throws IOException {
    Site site = deployment.primary();
    ClusterNode node = pick(deployment.random(), site.nodes());
    node.kill();
    deployment.moveAside(node.folder());
    if (deployment.features().encryption()) {
      deployment.note("start " + node + " without its master key");
      node.start(site.flags(node, "--encryption."));
      awaitAlarm(node, SickSteps.PROMPTLY, "not_serving", "encryption.key");
      Checks.require(
          Folders.files(node.folder()).stream().noneMatch(file -> file.toString().contains("log_")),
          node + " has got data that it cannot encrypt");
      ClusterNode other =
          site.nodes().stream().filter(one -> !one.equals(node)).findFirst().orElseThrow();
      awaitAlarm(other, SickSteps.PROMPTLY, "member_silent", node + " runs, but has lost its data");
      node.kill();
      deployment.moveAside(node.folder());
    }
    deployment.note("start " + node + " without its backup");
    node.start(site.flags(node, "--backup."));
    site.start();
    site.call("POST", "/cluster/leadership/transfer", "{\"target_node_id\":\"" + node + "\"}");
    Await.until(Site.TIMEOUT, "a node with a backup leads", () -> !site.leader().equals(node));
    deployment.checks().continuousBackup();
    if (mistake == Mistake.KILL) {
      node.kill();
    } else {
      awaitAlarm(node, SETTLING, "settings_differ", "backup.continuous is", "false at " + node);
      node.stop();
    }
    site.start();
    NodeSteps.awaitReplicas(site);
  }

  /**
   * Means to repair a member that is down, but runs the commands at one of the two that have the
   * newest writes. The operator obeys the most harmful part of each refusal.
   */
  void confuseNodes() throws IOException {
    Site site = deployment.primary();
    ClusterNode down = pick(deployment.random(), site.nodes());
    ClusterNode wrong =
        site.nodes().stream().filter(one -> !one.equals(down)).findFirst().orElseThrow();
    Path backup = deployment.newPath("backup.rkv");
    deployment.commands().awaitKvcli(site, "backup", backup.toString());
    down.kill();
    deployment.clients().write();
    String data = wrong.folder().resolve("data").toString();
    List<Ended> refusals =
        List.of(
            deployment.commands().tool(List.of("recover", "--force-new-cluster", data)),
            deployment
                .commands()
                .tool(List.of("restore", "--from=" + backup, "--data-dir=" + data)),
            deployment.commands().kvcli(site, List.of("cluster", "remove", wrong.name())));
    for (Ended ended : refusals) {
      Checks.require(ended.code() != 0, "a command has harmed " + wrong + ": " + ended.out());
      if (ended.err().matches("(?s).*(empty folders|folders away).*")) {
        wrong.kill();
        wrong.wipe();
      }
    }
    site.start();
  }

  /** Starts a server on a copy of a member's folder, and then restarts the member. */
  void copyDirectory() throws IOException {
    Site site = deployment.primary();
    ClusterNode member = pick(deployment.random(), site.nodes());
    ClusterNode clone = deployment.newNode(deployment.newPath("clone").toFile().getName());
    deployment.note(clone + " starts with a copy of " + member);
    member.stop();
    Folders.copy(member.folder(), clone.folder());
    site.start();
    List<String> flags =
        new ArrayList<>(site.flags(member, "--raft.raft-addr", "--raft.initial-cluster"));
    flags.add("--raft.raft-addr=" + clone.addresses().raftAddress());
    clone.start(flags);
    ClusterNode other =
        site.nodes().stream().filter(one -> !one.equals(member)).findFirst().orElseThrow();
    Await.until(
        Site.TIMEOUT,
        clone + " stops serving",
        () -> clone.client().get("/ready").body().contains("a copy of its files"));
    Await.until(
        SickSteps.PROMPTLY,
        "an alarm names " + clone,
        () ->
            Site.call(other, "GET", "/cluster/nodes", "")
                .body()
                .contains("a second " + member + " has run at " + clone.addresses().raftAddress()));
    if (mistake == Mistake.KILL) {
      member.kill();
    } else {
      member.stop();
    }
    Await.pass(Duration.ofSeconds(5)); // in which the clone could take its place
    site.start();
    for (String prefix : Clients.PREFIXES) {
      int status = clone.client().delete(prefix + "never-written").status();
      Checks.require(status == 503, clone + " answers a deletion in " + prefix + " with " + status);
    }
    clone.stop();
  }

  /** Runs a cluster with certificates of an authority that ends tomorrow, and replaces it. */
  void expireAuthority() throws IOException {
    Site site = deployment.primary();
    ClusterTls files = new ClusterTls(deployment.newPath("tls"));
    TestCa ending = TestCa.named("ending", 1);
    files.trust(ending);
    site.stop();
    Map<ClusterNode, List<String>> secured = new HashMap<>();
    for (ClusterNode node : site.nodes()) {
      files.renew(node.name(), ending);
      List<String> flags = new ArrayList<>(site.flags(node));
      files.flags(node.name()).forEach(flag -> flags.add(flag.replace("--tls.", "--tls.peer-")));
      secured.put(node, flags);
    }
    startAll(site, node -> Objects.requireNonNull(secured.get(node)));
    for (ClusterNode node : site.nodes()) {
      awaitAlarm(node, SickSteps.PROMPTLY, "certificate_expiring", "the authority CN=ending");
    }
    files.trust(ending, files.second);
    for (ClusterNode node : site.nodes()) {
      files.renew(node.name(), files.second);
      Await.until(
          SickSteps.PROMPTLY,
          "the alarm at " + node + " ends",
          () -> !node.client().get("/").body().contains("certificate_expiring"));
    }
    deployment.clients().write();
    site.stop();
    startAll(site, node -> Commands.concat(site.flags(node), "--tls.peer-enabled=false"));
  }

  private static void startAll(Site site, Function<ClusterNode, List<String>> flags) {
    site.nodes().stream()
        .map(node -> Deployment.inBackground(() -> node.start(flags.apply(node))))
        .toList()
        .forEach(CompletableFuture::join);
    site.start();
  }

  /**
   * A node that has not joined knows no API key, but shows its alarms' codes, and why it is
   * unready.
   */
  private static void awaitAlarm(ClusterNode node, Duration timeout, String code, String... words) {
    String said =
        Await.value(
            timeout,
            "the alarm " + code + " at " + node,
            () ->
                node.client().get("/").body().contains(code)
                    ? node.client().get("/ready").body()
                        + node.client().get("/cluster/leadership").body()
                    : null);
    for (String word : words) {
      Checks.require(said.contains(word), "the alarm " + code + " does not name " + word);
    }
  }
}
