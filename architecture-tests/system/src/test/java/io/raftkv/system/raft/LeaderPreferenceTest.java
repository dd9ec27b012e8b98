package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.raftkv.adapters.raft.RaftGroup;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.LeaderPreference;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that prefer or avoid the leadership, with real Ratis. */
@RunsConcurrently
final class LeaderPreferenceTest {
  @Test
  void thePreferringNodeTakesOverAndAnAvoidingOneLeadsWithoutIt(@TempDir Path folder)
      throws IOException {
    try (TestNodes nodes = new TestNodes(folder, 1_000_000).named("n1", "n2", "n3")) {
      for (String name : List.of("n1", "n2", "n3")) {
        nodes.prefers(name, LeaderPreference.AVOID);
        nodes.start(name, nodes.together());
      }
      String preferring = nodes.other(nodes.leader());
      nodes.prefers(preferring, LeaderPreference.PREFER);
      TestNodes.await("the handover", () -> nodes.get(preferring).node().cluster().leads());

      nodes.get(preferring).network().close();
      nodes.stop(preferring);
      assertNotEquals(preferring, nodes.leader());
    }
  }

  @Test
  void aStoppingNodeDoesNotGetTheLeadershipBack(@TempDir Path folder) throws IOException {
    try (TestNodes nodes =
        new TestNodes(folder, 1_000_000)
            .heartbeatTimeout(Duration.ofSeconds(3))
            .named("n1", "n2", "n3")) {
      for (String name : List.of("n1", "n2", "n3")) {
        nodes.start(name, nodes.together());
      }
      String stopping = nodes.leader();
      RaftGroup group = nodes.get(stopping).node();
      TestNodes.await(
          "the handover",
          () -> {
            group.handOver();
            return !group.cluster().leads();
          });

      Cluster next = nodes.get(nodes.leader()).node().cluster();
      TestNodes.await(
          "a report of the stop",
          () ->
              next.lastReported().stream()
                  .anyMatch(member -> "shutting_down".equals(member.unavailableReason())));
      var refused = assertInstanceOf(ChangeReply.Refused.class, next.transfer(stopping).join());
      assertEquals("not_transferred", refused.code());
      TestNodes.await("the stopping node serves", () -> group.unavailableReason() == null);
    }
  }
}
