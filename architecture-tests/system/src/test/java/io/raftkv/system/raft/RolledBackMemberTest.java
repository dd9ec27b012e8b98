package io.raftkv.system.raft;

import static io.raftkv.system.raft.TwoHolders.AWAY;
import static io.raftkv.system.raft.TwoHolders.LEADER;
import static io.raftkv.system.raft.TwoHolders.MEMBER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.system.harness.RaftFiles;
import io.raftkv.system.harness.ToolRun;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A member whose volume is rolled back helps to elect a leader that lacks acknowledged writes. */
@Execution(ExecutionMode.CONCURRENT) // each test has its own nodes, and mostly waits
final class RolledBackMemberTest {
  private TwoHolders cluster;
  private TestNodes nodes;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    cluster = new TwoHolders(folder);
    nodes = cluster.nodes;
    cluster.create();
  }

  @AfterEach
  void end() throws IOException {
    cluster.close();
  }

  private void goOnWithoutTheWrites() throws IOException {
    cluster.restore(MEMBER, cluster.earlier.getFirst());
    cluster.start(MEMBER, AWAY);
    cluster.put("later");
  }

  /** Starts the former leader, and returns the folder that has exactly the lost writes. */
  private Path assertReported() throws IOException {
    cluster.start(LEADER);
    TestNodes.await("the alarm", () -> nodes.alarms(LEADER).contains("writes_lost: "));
    String kept = nodes.lostWrites(LEADER).getFirst();
    assertTrue(nodes.alarms(LEADER).contains(kept));
    assertLinesMatch(
        List.of(
            "segment .*",
            ".* put key=\"order-1\".* value=\"order-1\".*",
            ".* put key=\"order-2\".*"),
        ToolRun.of("dump", "--from", kept, "--values").assertSucceeded().out().lines().toList());
    return Path.of(kept);
  }

  @Test
  void theFormerLeaderKeepsTheLostWritesAndGoesOn() throws IOException {
    goOnWithoutTheWrites();
    Path kept = assertReported();
    cluster.put("again");

    nodes.stop(LEADER);
    assertEquals(kept, assertReported());
    RaftFiles.remove(kept);
    TestNodes.await("the alarm is over", () -> nodes.alarms(LEADER).isEmpty());
  }

  @Test
  void aSnapshotReplacesNoLostWritesSilently() throws IOException {
    goOnWithoutTheWrites();
    for (int entries : List.of(1_010, 1)) {
      for (int i = 0; i < entries; i++) {
        cluster.put("filler", new byte[i < 5 ? 1 << 20 : 1]);
      }
      cluster.put("last");
      for (String name : nodes.names()) {
        assertInstanceOf(SnapshotReply.Taken.class, nodes.get(name).node().snapshot().join());
      }
    }
    String purged = nodes.other(nodes.leader()); // a leader keeps entries for an absent follower
    TestNodes.await(
        "a purged log", () -> RaftFiles.named(nodes.data(purged), "log_0-.*").isEmpty());
    TestNodes.await(
        purged + " leads",
        () -> {
          var _ = nodes.get(nodes.leader()).node().cluster().transfer(purged).join();
          return nodes.leader().equals(purged);
        });

    var _ = assertReported();
    cluster.put("again");
  }

  @Test
  void aNodeWhoseSnapshotHasTheLostWritesStops() throws IOException {
    Map<Path, ByteBuffer> holder = cluster.files(MEMBER);
    goOnWithoutTheWrites();
    var _ = assertReported();
    cluster.put("again");

    nodes.stop(MEMBER);
    var _ = nodes.leader();
    cluster.restore(MEMBER, holder);
    cluster.start(MEMBER);
    TestNodes.await(
        "it stops", () -> nodes.get(MEMBER).node().unavailableReason() == Refusal.DIVERGED);
    assertEquals(1, nodes.lostWrites(MEMBER).size());
  }
}
