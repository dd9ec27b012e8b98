package io.raftkv.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.load.FreshnessProbe;
import io.raftkv.system.load.SteadyWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests three nodes that are killed, paused and stopped. Each test begins with healthy nodes. */
final class FailoverIT {
  private static final Duration AIM = Duration.ofSeconds(3);
  private static final Duration DEADLINE = Duration.ofSeconds(3);
  private static final Duration SLACK = Duration.ofSeconds(2);

  @RegisterExtension static final Clusters CLUSTERS = new Clusters();
  private static ClusterProcesses cluster;

  @BeforeAll
  static void form() throws IOException {
    cluster =
        CLUSTERS.form(
            3,
            "--raft.election-timeout=1s",
            "--performance.write-timeout=" + DEADLINE.toSeconds() + "s");
  }

  @BeforeEach
  void awaitHealthyNodes() throws IOException {
    for (ClusterNode node : cluster.nodes()) {
      if (node.isPaused()) {
        node.resume();
      }
      if (!node.isRunning()) {
        node.restart();
      }
    }
    cluster.awaitReady(cluster.nodes());
    cluster.awaitLeader();
  }

  /**
   * Checks the median of three rounds, because one round may meet a split vote or a busy machine.
   */
  @Test
  void writesContinueSoonAfterTheLeaderIsKilled() throws IOException {
    List<Duration> times = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      ClusterNode leader = cluster.awaitLeader();
      try (SteadyWriter writer =
          new SteadyWriter("killed-" + round + "-", cluster.without(leader))) {
        writer.awaitAcknowledged(50);
        leader.kill();
        times.add(writer.firstAfter(System.nanoTime()));
        writer.awaitAcknowledged(50);
        assertNotEquals(leader.name(), cluster.awaitLeader().name());
        leader.restart();
        cluster.awaitReady(cluster.nodes());
        for (ClusterNode node : cluster.nodes()) {
          writer.verifyAt(node);
        }
      }
      cluster.awaitSameContent(cluster.nodes());
    }
    times.sort(Duration::compareTo);
    System.out.println("the first write after kill -9 of the leader: " + times);
    assertTrue(times.get(1).compareTo(AIM) < 0, "the first writes came after " + times);
  }

  @Test
  void writesContinueSoonAfterTheLeaderStops() throws IOException {
    ClusterNode leader = cluster.awaitLeader();
    try (SteadyWriter writer = new SteadyWriter("stopped-", cluster.without(leader))) {
      writer.awaitAcknowledged(50);
      long begun = System.nanoTime();
      assertEquals(0, leader.stop());
      writer.awaitAcknowledged(50);
      Duration gap = writer.longestGapSince(begun);
      System.out.println("the longest time without a write around SIGTERM of the leader: " + gap);
      assertTrue(gap.compareTo(AIM) < 0, "no write was acknowledged for " + gap);
      leader.restart();
      cluster.awaitReady(cluster.nodes());
      writer.verifyAt(leader);
    }
    cluster.awaitSameContent(cluster.nodes());
  }

  @Test
  void aPausedLeaderServesNoStaleReadsAfterwards() throws IOException {
    ClusterNode leader = cluster.awaitLeader();
    try (FreshnessProbe probe = new FreshnessProbe("slept", cluster.nodes(), cluster.nodes(), 4)) {
      probe.awaitWrites(50);
      leader.pause();
      try {
        Await.pass(Duration.ofSeconds(5));
        probe.awaitWrites(50);
      } finally {
        leader.resume();
      }
      probe.awaitAnswered(leader, 100);
      probe.awaitWrites(50);
      probe.verify();
    }
    cluster.awaitLeader();
    cluster.awaitSameContent(cluster.nodes());
  }

  @Test
  void withoutAQuorumRequestsFailInTimeAndStaleReadsWork() throws IOException {
    ClusterNode leader = cluster.awaitLeader();
    ClusterNode left = cluster.without(leader).getFirst();
    assertEquals(201, left.client().put("before", "x").status());
    Await.until(
        ClusterProcesses.AGREEMENT,
        left + " has it",
        () -> left.client().readStale("before").status() == 200);
    awaitInTop(leader, "\"missing\":\\[]");
    for (ClusterNode node : cluster.without(left)) {
      node.kill();
    }
    Duration most = DEADLINE.plus(SLACK);
    NodeResponse put = refusedWithin(most, left, "PUT", "/keys/refused-0");
    refusedWithin(most, left, "GET", "/keys/before");
    refusedWithin(most, left, "GET", "/keys?prefix=before");
    awaitInTop(left, "did not answer.*\"prefix\":\"before\"[^}]*\"quorum_ms\":\\d{3}");
    assertEquals("x", left.client().readStale("before").body());
    assertEquals(200, left.client().get("/keys?consistency=stale").status());
    assertEquals(200, left.client().get("/health").status());
    Await.until(
        ClusterProcesses.AGREEMENT,
        left + " names the members that do not answer",
        () -> checkNamesOnly(left, left.client().get("/ready")));
    Await.until(
        ClusterProcesses.AGREEMENT,
        left + " reports it",
        () -> left.client().get("/cluster/nodes").body().contains("\"code\":\"no_leader\""));
    ClusterNode back = cluster.without(left, leader).getFirst();
    back.restart();
    cluster.awaitReady(List.of(left, back));
    assertEquals(201, left.client().put("after", "x").status());
    Await.until(
        ClusterProcesses.AGREEMENT,
        left + " reports that it is over",
        () -> left.logOfLastStart().contains("(alarm no_leader is over)"));
    assertEquals("x", back.client().read("after").body());
    assertEquals("x", back.client().read("before").body());
    if (!put.code().equals("outcome_unknown")) {
      assertEquals(404, back.client().read("refused-0").status(), "it was " + put);
    }
    leader.restart();
    cluster.awaitReady(cluster.nodes());
    cluster.awaitSameContent(cluster.nodes());
  }

  /** Throws an exception with the response if it is another one, so that a failure shows it. */
  private static boolean checkNamesOnly(ClusterNode left, NodeResponse ready) throws IOException {
    String others = cluster.without(left).getFirst() + " and " + cluster.without(left).getLast();
    if (ready.code().equals("no_leader")
        && ready
            .body()
            .contains(others + " do not answer; 2 of 3 members are needed, and only " + left)) {
      return true;
    }
    throw new IOException("it answers " + ready);
  }

  private static NodeResponse refusedWithin(
      Duration most, ClusterNode node, String method, String target) throws IOException {
    long begun = System.nanoTime();
    NodeResponse response = node.client().call(method, target, "");
    Duration took = Duration.ofNanos(System.nanoTime() - begun);
    assertEquals(503, response.status(), response::toString);
    assertTrue(took.compareTo(most) < 0, method + " took " + took);
    return response;
  }

  @Test
  void noWriteIsLostWhenAllNodesAreKilledAtOnce() throws IOException {
    SteadyWriter writer = new SteadyWriter("all-", cluster.nodes());
    for (int first = 0; first < 2; first++) {
      writer.awaitAcknowledged(50);
      for (ClusterNode node : cluster.nodes()) {
        node.kill();
      }
      for (int i = 0; i < 3; i++) {
        ClusterNode node = cluster.nodes().get((first + 2 * i) % 3);
        node.restart();
        if (first == 0 && i == 0) {
          Fields alone =
              Await.value(
                  ClusterProcesses.AGREEMENT,
                  "the statistics of " + node,
                  () -> node.client().get("/stats").json());
          assertTrue(alone.has("applied_index") && !alone.has("revision"), alone.toString());
        }
      }
      cluster.awaitReady(cluster.nodes());
    }
    writer.awaitAcknowledged(50);
    for (ClusterNode node : cluster.nodes()) {
      writer.verifyAt(node);
    }
    cluster.awaitSameContent(cluster.nodes());
  }

  private static void awaitInTop(ClusterNode node, String pattern) {
    Await.until(
        ClusterProcesses.AGREEMENT,
        node + " shows " + pattern,
        () -> Pattern.compile(pattern).matcher(node.client().get("/admin/top").body()).find());
  }
}
