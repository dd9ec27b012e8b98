package io.raftkv.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.EventLines;
import io.raftkv.system.harness.EventLines.Event;
import io.raftkv.system.harness.NodeResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Watches at a restarted node. Kubernetes relies on them: an API server would otherwise list all
 * objects anew.
 */
final class WatchesAfterRestartIT {
  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void watchesGoOnWhereTheyWere() throws IOException {
    ClusterProcesses cluster = clusters.form(3);
    ClusterNode node = cluster.nodes().getFirst();
    var _ = write(cluster, 50);
    for (boolean killed : new boolean[] {false, true}) {
      snapshot(node);
      long seen = write(cluster, 50);
      var _ = write(cluster, 50);
      snapshot(node); // which alone would not have the history that the watch needs
      if (killed) {
        node.kill();
        cluster.awaitLeader();
      } else {
        assertEquals(0, node.stop());
      }
      var _ = write(cluster, 50);
      node.restart();
      cluster.awaitReady(cluster.nodes());
      assertFollows(node, seen, write(cluster, 1));
    }
  }

  private static void snapshot(ClusterNode node) throws IOException {
    NodeResponse response = node.client().post("/admin/snapshot", "");
    assertEquals(200, response.status(), response::toString);
  }

  /** Writes this number of values, and returns the last revision. */
  private static long write(ClusterProcesses cluster, int count) throws IOException {
    long last = 0;
    for (int i = 0; i < count; i++) {
      NodeResponse response = cluster.nodes().getLast().client().put("k" + i % 7, "v" + i);
      assertEquals(2, response.status() / 100, response::toString);
      last = response.revision();
    }
    return last;
  }

  /** Checks that a watch at the node gets each change after the one revision, up to the other. */
  private static void assertFollows(ClusterNode node, long seen, long last) {
    try (EventLines events = new EventLines()) {
      CompletableFuture<Integer> status =
          node.client().events("/watch?start_revision=" + (seen + 1), "", events);
      long next = seen;
      while (next < last) {
        Event event =
            Objects.requireNonNull(events.next(Duration.ofSeconds(30)), "the watch is silent");
        assertNotEquals(Event.END, event, () -> "the watch ended: " + status);
        if (event.name().equals("watch")) {
          next++;
          assertEquals(Long.toString(next), event.id());
        }
      }
    }
  }
}
