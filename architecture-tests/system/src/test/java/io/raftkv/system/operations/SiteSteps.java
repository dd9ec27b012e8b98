package io.raftkv.system.operations;

import static io.raftkv.system.operations.Features.pick;
import static io.raftkv.system.operations.Mistake.HIDDEN_TARGET;
import static io.raftkv.system.operations.Mistake.KILL;
import static io.raftkv.system.operations.Mistake.MISSING_SETTING;
import static io.raftkv.system.operations.Mistake.OLD_FOLDER;
import static io.raftkv.system.operations.Mistake.OLD_NODE;
import static io.raftkv.system.operations.Mistake.REPEAT;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.KvCliProcess.Ended;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The procedures of docs/standby.md. */
record SiteSteps(Deployment deployment, Mistake mistake) {
  private static final String STANDBY = "/admin/standby";
  private static final String MOVE_AWAY = "move their folders away";

  /** Makes the other site follow the primary, whatever data it has. */
  void follow() throws IOException {
    Site site = deployment.standby();
    if (deployment.features().standby() == Features.Standby.BUCKET) {
      deployment.primary().call("POST", "/admin/backups", "");
    }
    if (mistake == KILL) {
      ClusterNode leader = site.leader();
      deployment.killDuring(leader, STANDBY + "/follow?discard=true", leader);
    }
    List<String> follow = List.of("standby", "follow", "--discard", "--yes");
    Await.until(
        Site.TIMEOUT,
        "the other site follows",
        () -> {
          Ended ended = deployment.commands().kvcli(site, follow);
          if (ended.err().contains(MOVE_AWAY)) {
            startEmpty(); // its own revisions may be ahead of a new store
          } else if (ended.code() != 0) {
            Await.pass(Duration.ofSeconds(1));
          }
          return ended.code() == 0;
        });
    if (mistake == REPEAT) {
      deployment.commands().kvcli(site, follow);
    }
    awaitRole(site, "following");
  }

  private static void awaitRole(Site site, String role) {
    for (ClusterNode node : site.nodes()) {
      Await.until(
          Site.TIMEOUT,
          node + " is " + role,
          () -> node.client().get(STANDBY).json().text("role").equals(role));
    }
  }

  /** Starts the standby with empty folders. */
  void rebuildStandby() throws IOException {
    Site site = deployment.standby();
    if (mistake == MISSING_SETTING) {
      String setting = deployment.features().auth() ? "--auth." : "--encryption.";
      deployment.note("the standby lacks " + setting);
      startEmpty(setting);
      ClusterNode leader = site.leader();
      deployment.commands().kvcli(site, List.of("standby", "follow"));
      deployment.checks().observe(leader);
    }
    startEmpty();
    deployment.checks().observe(site.leader());
    deployment.clients().writeDuring(this::follow);
  }

  private void startEmpty(String... omitted) throws IOException {
    deployment.standby().wipe();
    deployment.standby().renewTarget();
    deployment.standby().launch(omitted);
  }

  /** Promotes the standby while clients write to both sites, and lets the former primary follow. */
  void promote() throws IOException {
    Site former = deployment.primary();
    boolean hadShards = former.hasShards();
    deployment.clients().writeDuring(this::switchOver);
    deployment.checks().primaryNodes();
    if (mistake == OLD_NODE) {
      former.kill();
      former.start();
    }
    rejoin(hadShards);
  }

  private void switchOver() throws IOException {
    Site site = deployment.standby();
    List<String> promote = List.of("standby", "promote", "--yes");
    if (mistake == KILL) {
      deployment.killDuring(
          site.leader(),
          STANDBY + "/promote",
          pick(deployment.random(), deployment.sites()).leader());
    } else if (mistake == HIDDEN_TARGET) {
      deployment.withHiddenTarget(() -> deployment.commands().kvcli(site, promote));
    }
    deployment.commands().awaitKvcli(site, promote.toArray(String[]::new));
    if (mistake == REPEAT) {
      deployment.commands().kvcli(site, promote);
    }
    deployment.swapRoles();
  }

  /**
   * Runs the commands for one site at the other, before and after a promotion. The operator obeys
   * the most harmful part of each refusal.
   */
  void confuseSites() throws IOException {
    boolean hadShards = deployment.primary().hasShards();
    followAtThePrimary();
    deployment.commands().kvcli(deployment.standby(), List.of("standby", "demote", "--yes"));
    deployment.commands().kvcli(deployment.primary(), List.of("standby", "promote", "--yes"));
    deployment.checks().allNodes();
    deployment.clients().writeDuring(this::switchOver);
    followAtThePrimary();
    deployment.checks().primaryNodes();
    rejoin(hadShards);
  }

  private void followAtThePrimary() throws IOException {
    Site site = deployment.primary();
    deployment.clients().write();
    for (String discard : List.of("--discard=false", "--discard")) {
      Ended ended =
          deployment.commands().kvcli(site, List.of("standby", "follow", "--yes", discard));
      Checks.require(ended.code() != 0, "the only primary has become a standby");
      if (ended.err().matches("(?s).*(empty folders|folders away).*")) {
        site.wipe();
        site.start();
      }
    }
  }

  /** Loses the primary, promotes the standby by force, and moves the writes back. */
  void failOverAndBack() throws IOException {
    Site former = deployment.primary();
    Site site = deployment.standby();
    boolean hadShards = former.hasShards();
    Map<Path, Path> earlier = new HashMap<>();
    if (mistake == OLD_FOLDER) {
      former.stop();
      for (ClusterNode node : former.nodes()) {
        earlier.put(node.folder(), deployment.copyOf(node.folder()));
      }
      former.start();
      deployment.clients().write();
      deployment.checks().allNodes();
    }
    deployment.clients().write();
    former.kill();
    String[] promote = {"standby", "promote", "--force", "--yes", "--json"};
    Fields status = site.call("GET", STANDBY, "").json();
    Fields reply = Fields.of(deployment.commands().awaitKvcli(site, promote));
    deployment.swapRoles();
    // A repeated command may not know the time any more.
    String announced =
        reply.has("had_writes_until")
            ? reply.text("had_writes_until")
            : status.text("complete_until");
    Map<String, String> keys = Clients.awaitKeys(site.leader());
    deployment.model().checkCompleteUntil(Instant.parse(announced), keys, "the promoted site");
    deployment.model().reset(keys);
    deployment.clients().write();
    if (mistake == REPEAT) {
      deployment.commands().kvcli(site, List.of(promote));
    } else if (mistake == KILL) {
      site.kill();
      site.start();
    }
    for (Map.Entry<Path, Path> folder : earlier.entrySet()) {
      Folders.copy(folder.getValue(), folder.getKey());
    }
    former.start();
    awaitRole(former, "demoted");
    if (mistake == OLD_FOLDER) {
      former.restartWithNewTarget();
    }
    rejoin(hadShards);
    deployment.checks().allNodes();
    promote();
  }

  private void rejoin(boolean hadShards) throws IOException {
    awaitRole(deployment.standby(), "demoted");
    deployment.checks().onePrimary();
    if (hadShards) {
      startEmpty();
    }
    follow();
  }
}
