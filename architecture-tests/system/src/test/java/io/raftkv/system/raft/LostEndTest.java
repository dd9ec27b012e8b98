package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.system.harness.RaftFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A node whose log has lost its end elects no leader that lacks acknowledged writes. */
@Execution(ExecutionMode.CONCURRENT) // each test has its own nodes, and mostly waits
final class LostEndTest {
  private static final List<String> ALL = List.of("n1", "n2", "n3");

  @TempDir private Path folder;
  private TestNodes nodes;

  @BeforeEach
  void begin() throws IOException {
    nodes = new TestNodes(folder, 1_000_000).named("n1", "n2", "n3");
    start("n1", "n2", "n3");
    String leader = nodes.leader();
    if (!leader.equals("n1")) { // followers add nothing to their logs when they stop
      var _ = nodes.get(leader).node().cluster().transfer("n1").join();
      TestNodes.await("n1 leads", () -> nodes.leader().equals("n1"));
    }
    put("first");
    awaitAll(1);
  }

  @AfterEach
  void end() throws IOException {
    nodes.close();
  }

  private void start(String... names) throws IOException {
    for (String name : names) {
      nodes.start(name, nodes.together());
    }
  }

  private void stop(String... names) throws IOException {
    for (String name : names) {
      nodes.stop(name);
    }
  }

  private void put(String key) {
    Command put =
        new Command.Put(
            Key.of(key), Value.wrap(new byte[9]), Command.NO_DEADLINE, Precondition.NONE);
    assertInstanceOf(
        AppendReply.Applied.class,
        nodes.get(nodes.leader()).node().append(new CommandBatch(1, List.of(put))).join());
  }

  private void awaitAll(long revision) {
    for (String name : nodes.names()) {
      TestNodes.await(
          name + " is at revision " + revision,
          () -> nodes.get(name).state().view().revision() == revision);
    }
  }

  /**
   * Starts the nodes so that n2, which missed the last write, cannot lead with the vote of n3,
   * which has lost that write.
   */
  private void assertNothingIsLostOnceAllNodesRun(long revision) throws IOException {
    start("n2", "n3");
    TestNodes.await(
        "n2 has tried to lead",
        () -> {
          var leadership = nodes.get("n2").node().cluster().leadership();
          return leadership.role().equals("candidate") || leadership.leaderId() != null;
        });
    start("n1");
    assertNotNull(nodes.leader());
    awaitAll(revision);
    put("after");
    awaitAll(revision + 1);
  }

  private Path raft(String name) {
    return nodes.data(name).resolve("raft");
  }

  @Test
  void damagedAcknowledgedEntryIsNotATornWrite() throws IOException {
    stop("n2");
    put("second");
    awaitAll(2);
    stop("n3", "n1");
    RaftFiles.damageLastEntry(raft("n3"));
    assertNothingIsLostOnceAllNodesRun(2);
  }

  @Test
  void folderRestoredFromACopyMayLackAcknowledgedWrites() throws IOException {
    stop("n3");
    Path copy = folder.resolve("copy");
    RaftFiles.copy(nodes.data("n3"), copy);
    start("n3");
    stop("n2");
    for (int i = 0; i < 30; i++) {
      put("k" + i);
    }
    awaitAll(31);
    stop("n3", "n1");
    RaftFiles.remove(nodes.data("n3"));
    RaftFiles.copy(copy, nodes.data("n3"));
    assertNothingIsLostOnceAllNodesRun(31);
  }

  @Test
  void missingSegmentCountsAsLostEntries() throws IOException {
    assertInstanceOf(SnapshotReply.Taken.class, nodes.get("n3").node().snapshot().join());
    stop("n2");
    put("second");
    awaitAll(2);
    stop("n3", "n1");
    Files.delete(RaftFiles.openSegment(raft("n3")).orElseThrow());
    assertNothingIsLostOnceAllNodesRun(2);
  }

  /** The leader still believes that the follower has more entries than it has now. */
  @Test
  void followerGetsItsLostEndBackFromTheLeader() throws IOException {
    stop("n3");
    RaftFiles.damageLastEntry(raft("n3"));
    start("n3");
    awaitAll(1);
    stop("n2");
    put("second"); // by the two remaining nodes
    stop("n1");
    start("n2");
    put("third"); // by a leader that needs the vote of n3, or is n3
    awaitAll(3);
  }

  @Test
  void entriesThatNoMemberHasAreGivenUpOnceAllMembersRun() throws IOException {
    stop("n2", "n3", "n1");
    for (String name : ALL) {
      RaftFiles.damageLastEntry(raft(name));
    }
    start("n1", "n2", "n3");
    put("second");
    awaitAll(1); // the first write is lost, since no node has it
    assertEquals(nodes.get("n1").state().view().hash(), nodes.get("n3").state().view().hash());
  }

  @Test
  void singleNodeContinuesWithACopy() throws IOException {
    stop("n2", "n3", "n1");
    nodes.named("single");
    nodes.start("single", new StartMode.CreateAlone(false));
    put("first");
    stop("single");
    Path copy = folder.resolve("copy");
    RaftFiles.copy(nodes.data("single"), copy);
    RaftFiles.remove(nodes.data("single"));
    RaftFiles.copy(copy, nodes.data("single"));
    nodes.start("single", new StartMode.ExistingDataOnly());
    put("second");
    awaitAll(2);
  }

  /** The log names the members only from its first entry on. */
  @Test
  void nodeStoppedBeforeItsFirstEntryStartsAgain() throws IOException {
    stop("n2", "n3", "n1");
    nodes.named("single");
    nodes.start("single", new StartMode.CreateAlone(false));
    stop("single");
    nodes.start("single", new StartMode.CreateAlone(false));
    put("first");
    awaitAll(1);
  }
}
