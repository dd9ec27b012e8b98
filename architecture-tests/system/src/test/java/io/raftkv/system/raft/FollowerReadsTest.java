package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.application.port.log.AppendReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A linearizable read at a follower does not wait for the leader's next heartbeat. */
@RunsConcurrently
final class FollowerReadsTest {
  private static final int ROUNDS = 400;

  /** An idle leader sends a heartbeat after half of this time. No read takes as long by itself. */
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(8);

  private static final Duration LATE = Duration.ofSeconds(3);

  @TempDir private Path folder;

  @Test
  void followerLearnsAtOnceThatAWriteIsCommitted() throws IOException {
    try (TestNodes nodes =
        new TestNodes(folder, 1_000_000)
            .named("n1", "n2", "n3")
            .heartbeatTimeout(HEARTBEAT_TIMEOUT)) {
      for (String name : List.of("n1", "n2", "n3")) {
        nodes.start(name, nodes.together());
      }
      String leader = nodes.leader();
      List<String> followers =
          nodes.names().stream().filter(name -> !name.equals(leader)).sorted().toList();
      int late = 0;
      for (int i = 0; i < ROUNDS; i++) {
        put(nodes, leader);
        TestNodes.Running follower = nodes.get(followers.get(i % followers.size()));
        long began = System.nanoTime();
        assertNull(follower.node().barrier().reach().join().refusal());
        late += System.nanoTime() - began > LATE.toNanos() ? 1 : 0;
        assertEquals(i + 1, follower.state().view().revision());
      }
      assertEquals(0, late, "reads that waited for a heartbeat");
    }
  }

  private static void put(TestNodes nodes, String leader) {
    Command put =
        new Command.Put(
            Key.of("k"), Value.wrap(new byte[9]), Command.NO_DEADLINE, Precondition.NONE);
    assertInstanceOf(
        AppendReply.Applied.class,
        nodes.get(leader).node().append(new CommandBatch(1, List.of(put))).join());
  }
}
