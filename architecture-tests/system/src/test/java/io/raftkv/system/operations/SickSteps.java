package io.raftkv.system.operations;

import static io.raftkv.system.operations.Features.pick;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.SickMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The faults of a machine that need no operator. The sick node runs as a process. */
record SickSteps(Deployment deployment, Mistake mistake) {
  /** The time in which the status must name a fault, and another node must lead. */
  static final Duration PROMPTLY = Duration.ofSeconds(15);

  private static final Duration TIME_TO_LIVE = Duration.ofMinutes(30);
  private static final List<Duration> CLOCK_ERRORS =
      List.of(Duration.ofHours(1), Duration.ofDays(1), Duration.ofDays(3650));

  private interface Sickness {
    void run(ClusterNode node, SickMachine machine) throws IOException;
  }

  /** Runs the sickness at a node of the site, which leads the first group. */
  private void atLeader(Site site, Sickness sickness) throws IOException {
    ClusterNode node = pick(deployment.random(), site.nodes());
    SickMachine machine = new SickMachine(deployment.newPath("machine"));
    node.stop();
    node.inProcess(false);
    node.environment(machine.environment());
    site.start();
    if (site.nodes().size() > 1) {
      site.call("POST", "/cluster/leadership/transfer", "{\"target_node_id\":\"" + node + "\"}");
    }
    sickness.run(node, machine);
    node.stop();
    node.inProcess(true);
    node.environment(Map.of());
    site.start();
  }

  /** Sets a clock wrong. No time to live may change, and writes must go on. */
  void wrongClock(Site site) throws IOException {
    atLeader(
        site,
        (node, machine) -> {
          List<String> keys = new ArrayList<>(putWithTimeToLive(deployment.primary().leader()));
          Duration size = pick(deployment.random(), CLOCK_ERRORS);
          Duration error = deployment.random().nextBoolean() ? size : size.negated();
          deployment.note("the clock of " + node + " is ahead by " + error);
          machine.setClockAhead(error);
          if (mistake == Mistake.KILL && site.nodes().size() > 1) { // else it is a long stop
            node.kill();
            site.start();
          }
          awaitAlarm(site, "clock_wrong");
          for (ClusterNode each : deployment.primary().nodes()) {
            keys.addAll(putWithTimeToLive(each));
          }
          deployment.clients().write();
          deployment.checks().allNodes();
          checkTimesToLive(keys);
          machine.repair();
          deployment.clients().write();
          checkTimesToLive(keys);
          deployment.clients().write(keys, null);
        });
  }

  private List<String> putWithTimeToLive(ClusterNode node) {
    List<String> keys =
        Clients.PREFIXES.stream().map(prefix -> prefix + "ttl-" + UUID.randomUUID()).toList();
    for (String key : keys) {
      Site.call(node, "PUT", "/keys/" + key + "?ttl=" + TIME_TO_LIVE.toSeconds() + "s", "v");
      deployment.model().acknowledged(key, "v");
    }
    return keys;
  }

  private void checkTimesToLive(List<String> keys) throws IOException {
    for (ClusterNode node : deployment.running()) {
      for (String key : keys) {
        long left =
            Site.call(node, "GET", "/keys/" + key + "/ttl?consistency=stale", "")
                .json()
                .number("ttl_seconds");
        Checks.require(
            Math.abs(TIME_TO_LIVE.toSeconds() - left) < TIME_TO_LIVE.toSeconds() / 3,
            key + " has " + left + " s left at " + node);
      }
    }
  }

  /** Makes a disk slow, and then lets a sync fail. Only a supervisor may help. */
  void sickDisk(Site site) throws IOException {
    atLeader(
        site,
        (node, machine) ->
            deployment
                .clients()
                .writeDuring(
                    () -> {
                      if (site.nodes().size() > 1) {
                        slowDown(site, node, machine);
                      }
                      failSync(site, node, machine);
                    }));
  }

  /** Lets the disk with the values and snapshots hang, which may have the Raft log too. */
  void hungDataDisk(Site site) throws IOException {
    atLeader(
        site,
        (node, machine) -> {
          // A new leader that cannot store the list of members never begins to serve.
          String files = pick(deployment.random(), List.of("/snapshots", node.name() + "/data/"));
          deployment.note("the syncs of " + files + " hang at " + node);
          machine.hangSyncsOf(files);
          awaitAlarm(site, "disk_stalled");
          if (site.nodes().size() > 1) {
            awaitOtherLeader(site, node);
          }
          if (mistake == Mistake.KILL) {
            node.kill();
          }
          machine.repair();
          site.start();
          deployment.clients().write();
        });
  }

  private static void awaitOtherLeader(Site site, ClusterNode node) {
    ClusterNode asked =
        site.nodes().stream().filter(one -> !one.equals(node)).findFirst().orElseThrow();
    Await.until(
        PROMPTLY,
        "a healthy node leads",
        () -> !asked.client().get("/cluster/leader").json().text("leader_id").equals(node.name()));
  }

  private void slowDown(Site site, ClusterNode node, SickMachine machine) throws IOException {
    Duration sync = Duration.ofMillis(pick(deployment.random(), List.of(200, 800, 2_000)));
    deployment.note("the syncs of " + node + " take " + sync);
    machine.slowDown(sync);
    awaitAlarm(site, "node_slow");
    awaitOtherLeader(site, node);
    deployment.clients().write();
    if (mistake == Mistake.KILL) {
      node.kill();
    }
    machine.repair();
    site.start();
  }

  private void failSync(Site site, ClusterNode node, SickMachine machine) throws IOException {
    deployment.note("a sync of " + node + " fails");
    machine.failNextSync();
    Await.until(Site.TIMEOUT, "a sync of " + node, machine::hasFailed);
    Await.until(
        Site.TIMEOUT,
        node + " serves again",
        () -> {
          site.launch(); // as a supervisor does
          return deployment.clients().tryWrite(deployment.primary().nodes().getFirst())
              && node.client().get("/ready").status() == 200;
        });
    site.start();
  }

  private static void awaitAlarm(Site site, String code) {
    Await.until(
        PROMPTLY,
        "all nodes name the alarm " + code,
        () ->
            site.nodes().stream()
                .allMatch(
                    node -> Site.call(node, "GET", "/cluster/nodes", "").body().contains(code)));
  }
}
