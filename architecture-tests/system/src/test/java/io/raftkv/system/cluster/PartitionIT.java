package io.raftkv.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.load.FreshnessProbe;
import io.raftkv.system.load.SteadyWriter;
import io.raftkv.system.network.NetworkNamespaces;
import io.raftkv.system.network.NetworkNamespaces.Loss;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Tests three nodes that are cut off from each other, while clients reach all of them. Each test
 * begins with healthy nodes. Skipped if network namespaces are not available.
 */
@ResourceLock(value = NetworkNamespaces.LOCK, mode = ResourceAccessMode.READ)
final class PartitionIT {
  private static final Duration DEADLINE = Duration.ofSeconds(3);
  private static final Duration HEALING = Duration.ofSeconds(20);

  @RegisterExtension static final Clusters CLUSTERS = new Clusters();
  private static ClusterProcesses cluster;

  @BeforeAll
  static void form() throws IOException {
    cluster =
        CLUSTERS.open(
            NetworkNamespaces.open(),
            "--raft.election-timeout=1s",
            "--performance.write-timeout=" + DEADLINE.toSeconds() + "s");
    cluster.form(3);
  }

  @BeforeEach
  void awaitHealthyNodes() {
    cluster.awaitReady(cluster.nodes());
    cluster.awaitLeader();
  }

  @AfterEach
  void heal() throws IOException {
    cluster.namespaces().heal();
  }

  private static void assertAgreement() {
    cluster.awaitReady(cluster.nodes());
    cluster.awaitLeader();
    cluster.awaitSameContent(cluster.nodes(), HEALING);
  }

  @Test
  void anIsolatedFollowerCatchesUp() throws IOException {
    for (Loss loss : Loss.values()) {
      ClusterNode leader = cluster.awaitLeader();
      ClusterNode follower = cluster.without(leader).getFirst();
      List<ClusterNode> others = cluster.without(follower);
      try (SteadyWriter writer = new SteadyWriter("follower-" + loss + "-", others);
          FreshnessProbe probe = new FreshnessProbe("follower", others, cluster.nodes(), 2)) {
        writer.awaitAcknowledged(30);
        cluster.isolate(follower, true, true, loss);
        writer.awaitAcknowledged(100);
        probe.awaitRefused(follower, 2);
        assertEquals(200, follower.client().get("/keys?consistency=stale").status());
        Await.until(
            ClusterProcesses.AGREEMENT,
            follower + " is not ready",
            () -> follower.client().get("/ready").status() == 503);
        assertEquals(
            200,
            follower.client().get("/health").status(),
            "a restart would not repair the network");
        cluster.namespaces().heal();
        probe.awaitAnswered(follower, 20);
        writer.verifyAt(follower);
        probe.verify();
      }
      assertAgreement();
    }
  }

  /** Fails if the old leader answers reads without asking a majority for each batch. */
  @Test
  void anIsolatedLeaderServesNoStaleReads() throws IOException {
    for (int round = 0; round < 4; round++) {
      ClusterNode leader = cluster.awaitLeader();
      List<ClusterNode> others = cluster.without(leader);
      try (FreshnessProbe probe = new FreshnessProbe("cut-off", others, cluster.nodes(), 6)) {
        probe.awaitWrites(30);
        probe.awaitAnswered(leader, 20);
        cluster.isolate(leader, true, true, round % 2 == 0 ? Loss.ROUTE : Loss.SILENCE);
        probe.awaitWrites(30); // through the new leader
        probe.awaitRefused(leader, 6);
        Duration slowest = probe.slowest(leader);
        assertTrue(slowest.compareTo(DEADLINE.plusSeconds(3)) < 0, "a read took " + slowest);
        cluster.namespaces().heal();
        probe.awaitAnswered(leader, 20);
        probe.verify();
      }
      assertAgreement();
    }
  }

  /** Loses first only what the leader sends, and then only what is sent to the leader. */
  @Test
  void aLeaderIsReplacedIfPacketsAreLostInOneDirection() throws IOException {
    for (boolean mute : new boolean[] {true, false}) {
      for (Loss loss : Loss.values()) {
        ClusterNode leader = cluster.awaitLeader();
        List<ClusterNode> others = cluster.without(leader);
        String name = "one-way-" + mute + loss + "-";
        try (SteadyWriter writer = new SteadyWriter(name, others);
            FreshnessProbe probe = new FreshnessProbe("one-way", others, cluster.nodes(), 2)) {
          writer.awaitAcknowledged(20);
          cluster.isolate(leader, mute, !mute, loss);
          long cut = System.nanoTime();
          Duration first = writer.firstAfter(cut);
          assertTrue(first.compareTo(Duration.ofSeconds(15)) < 0, "the first came after " + first);
          writer.awaitAcknowledged(30);
          cluster.namespaces().heal();
          probe.awaitAnswered(leader, 20);
          writer.verifyAt(leader);
          probe.verify();
        }
        assertAgreement();
      }
    }
  }

  /** Fails if a follower that cannot reach another one keeps deposing the leader. */
  @Test
  void aBrokenLinkBetweenFollowersDoesNotDisturbTheLeader() throws IOException {
    ClusterNode leader = cluster.awaitLeader();
    long term = leader.client().get("/cluster/leadership").json().number("term");
    List<ClusterNode> followers = cluster.without(leader);
    try (SteadyWriter writer = new SteadyWriter("bridge-", cluster.nodes())) {
      writer.awaitAcknowledged(20);
      cluster
          .namespaces()
          .cut(
              followers.getFirst().addresses().host(),
              followers.getLast().addresses().host(),
              Loss.SILENCE);
      Await.pass(Duration.ofSeconds(4));
      writer.awaitAcknowledged(60);
      Fields leadership = leader.client().get("/cluster/leadership").json();
      assertEquals(term, leadership.number("term"), leadership::toString);
      cluster.namespaces().heal();
      writer.verifyAt(followers.getLast());
    }
    assertAgreement();
  }
}
