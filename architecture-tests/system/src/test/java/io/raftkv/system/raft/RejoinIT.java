package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.restore.Restorer;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.system.harness.InProcessServer;
import io.raftkv.system.harness.RaftFiles;
import io.raftkv.system.harness.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nodes may lose their data, be restored or be replaced. If they start with their usual settings,
 * they find the cluster that has the data, and never create an empty one beside it.
 */
final class RejoinIT {
  private static final List<String> ALL = List.of("n1", "n2", "n3");

  @TempDir private Path folder;
  private TestNodes nodes;

  RejoinIT() {
    nodes = new TestNodes(Path.of(""), 1_000_000);
  }

  @BeforeEach
  void begin() {
    nodes = new TestNodes(folder, 1_000_000).named("n1", "n2", "n3");
  }

  @AfterEach
  void end() throws IOException {
    nodes.close();
  }

  /** Starts the nodes with their usual settings, each shortly after the one before. */
  private void start(List<String> order) {
    start(order, nodes.togetherOrRejoin());
  }

  private void start(List<String> order, StartMode usualSettings) {
    List<CompletableFuture<LogStart>> starts = new ArrayList<>();
    for (String name : order) {
      starts.add(
          CompletableFuture.supplyAsync(
              () -> {
                try {
                  return nodes.start(name, usualSettings).start();
                } catch (IOException e) {
                  throw new CompletionException(e);
                }
              },
              task -> Thread.ofPlatform().start(task)));
      long soon = System.nanoTime() + 100_000_000;
      TestNodes.await("a moment", () -> System.nanoTime() > soon);
    }
    starts.forEach(start -> assertInstanceOf(LogStart.Ready.class, start.join()));
  }

  /**
   * Waits until the nodes are at the revision. Adds each node that waits to join, as the node
   * itself does with raft.join_addr.
   */
  private void awaitAll(long revision, String... names) {
    for (String name : names) {
      TestNodes.await(
          name + " has all writes",
          () -> {
            if (nodes.get(name).node().participation().joining()) {
              admit(name);
            }
            return nodes.get(name).state().view().revision() == revision;
          });
    }
  }

  private void admit(String name) {
    JoinRequest newcomer = new JoinRequest(name, nodes.address(name));
    for (String other : nodes.names()) {
      if (!other.equals(name)
          && nodes.get(other).state().view().revision() > 0
          && nodes.get(other).node().cluster().join(newcomer).join() instanceof ChangeReply.Done) {
        return;
      }
    }
  }

  /** Writes the key, and returns the revision of the write. */
  private long write(String node, String key) {
    Command put =
        new Command.Put(Key.of(key), Value.of(key), Command.NO_DEADLINE, Precondition.NONE);
    AppendReply.Applied applied =
        assertInstanceOf(
            AppendReply.Applied.class,
            nodes.get(node).node().append(new CommandBatch(1, List.of(put))).join());
    return assertInstanceOf(Outcome.Written.class, applied.outcomes().getFirst()).revision();
  }

  private void wipe(String name) throws IOException {
    try (Stream<Path> files = Files.walk(nodes.data(name))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Returns a snapshot with three keys, of a node that no longer exists. */
  private Path backup() throws IOException {
    nodes.start("n1", new StartMode.CreateAlone(false));
    var _ = write("n1", "a");
    var _ = write("n1", "b");
    var _ = write("n1", "c");
    assertInstanceOf(SnapshotReply.Taken.class, nodes.get("n1").node().snapshot().join());
    Path backup = folder.resolve("backup.rkv");
    try (Stream<Path> files = Files.list(nodes.data("n1").resolve("snapshots"))) {
      Files.copy(files.max(Comparator.naturalOrder()).orElseThrow(), backup);
    }
    nodes.stop("n1");
    wipe("n1");
    return backup;
  }

  private void restore(Path backup, String... names) throws IOException {
    for (String name : names) {
      assertInstanceOf(
          Restorer.Result.Restored.class,
          Restorer.of(backup, nodes.data(name), DataKeys.none(), Progress.NONE)
              .orElseThrow(AssertionError::new));
    }
  }

  @Test
  void nodeWithADiskLostAfterARestoreRejoins() throws IOException {
    Path backup = backup();
    restore(backup, "n1", "n2", "n3");
    start(ALL);
    awaitAll(3, "n1", "n2", "n3");
    long revision = write("n1", "d");
    nodes.stop("n1");
    wipe("n1");
    restore(backup, "n1");
    String reason =
        assertInstanceOf(
                LogStart.Refused.class, nodes.start("n1", nodes.togetherOrRejoin()).start())
            .reason();
    assertTrue(reason.contains("move the other node's folders away"), reason);
    nodes.stop("n1");
    wipe("n1");
    start(List.of("n1"));
    awaitAll(revision, "n1");
    assertEquals(3, nodes.get("n2").node().cluster().members().join().size());
  }

  /** One node was restored or recovered. The empty ones must not create a cluster without it. */
  @ParameterizedTest
  @ValueSource(strings = {"n1 n2 n3", "n3 n2 n1"})
  void emptyNodesJoinTheRestoredNode(String order) throws IOException {
    restore(backup(), "n3");
    start(List.of(order.split(" ")));
    awaitAll(3, "n3", "n1", "n2");
    long revision = write("n1", "d");
    awaitAll(revision, "n1", "n2", "n3");
    assertEquals(3, nodes.get("n2").node().cluster().members().join().size());
  }

  @Test
  void nodesWithTheSameDataCreateTheClusterAndOthersJoin() throws IOException {
    restore(backup(), "n1", "n3");
    start(ALL);
    awaitAll(3, "n1", "n3", "n2");
    assertEquals(3, nodes.get("n2").node().cluster().members().join().size());
  }

  /** The node was killed while it created its cluster, alone, since the other nodes had no data. */
  @Test
  void restoredNodeKilledWhileCreatingItsClusterTriesAgain() throws IOException {
    Path backup = backup();
    restore(backup, "n3");
    start(ALL);
    awaitAll(3, "n3", "n1", "n2");
    String member = Files.readString(MemberSnapshots.memberFile(nodes.data("n3")));
    for (String name : ALL) {
      nodes.stop(name);
      wipe(name);
    }
    restore(backup, "n3");
    Files.writeString(
        MemberSnapshots.memberFile(nodes.data("n3")),
        member
            .replaceAll("(?m)^(checksum=|peer\\.).*\n", "")
            .replaceAll("(?m)^pending=.*", "pending=true")
            .replaceAll("(?m)^joined=.*", "joined=false"));
    start(ALL);
    awaitAll(3, "n3", "n1", "n2");
  }

  /** No listed node has data, but later members do. Only they can continue the cluster. */
  @Test
  void firstMembersCreateNoClusterWhileLaterMembersExpectThem() throws IOException {
    Runnable advised = InProcessServer.expectLog("lost their data, see raftkv recover");
    StartMode usualSettings = nodes.togetherOrRejoin();
    start(ALL, usualSettings);
    var _ = write("n1", "a");
    nodes.named("n4", "n5");
    for (String name : List.of("n4", "n5")) {
      nodes.start(name, new StartMode.Join());
      awaitAll(1, name);
    }
    for (String name : ALL) {
      nodes.stop(name);
      wipe(name);
    }
    start(ALL, usualSettings);
    for (String name : ALL) {
      TestNodes.await(name + " waits", () -> nodes.get(name).node().participation().joining());
      TestNodes.await(
          name + " says why",
          () ->
              String.valueOf(nodes.get(name).node().participation().trouble())
                  .contains("expects this node to have data"));
      assertFalse(Files.exists(MemberSnapshots.memberFile(nodes.data(name))), name);
    }
    assertNull(nodes.get("n4").node().participation().trouble(), "the member must not be removed");
    assertEquals(1, nodes.get("n5").state().view().revision());

    advised.run();
    nodes.stop("n4");
    recover("n5");
    awaitAll(write("n5", "b"), "n1");
    assertEquals(2, nodes.get("n1").state().view().keys());
  }

  /** The list names machines that no longer exist. */
  @Test
  void outdatedMemberListKeepsNoNodeOut() throws IOException {
    start(ALL);
    var _ = write("n1", "a");
    nodes.named("n4", "n5");
    Map<String, String> replaced = new TreeMap<>(Map.of("n4", "n2", "n5", "n3"));
    for (Map.Entry<String, String> machine : replaced.entrySet()) {
      nodes.start(machine.getKey(), new StartMode.Join());
      awaitAll(1, machine.getKey());
      assertEquals(
          new ChangeReply.Done(machine.getValue()),
          nodes.get("n1").node().cluster().remove(machine.getValue()).join());
      nodes.stop(machine.getValue());
    }
    nodes.stop("n1");
    wipe("n1");
    assertInstanceOf(
        LogStart.Ready.class,
        nodes
            .start(
                "n1",
                new StartMode.CreateTogether(
                    Map.of(
                        "n1", nodes.address("n1"),
                        "n2", nodes.address("n2"),
                        "n3", nodes.address("n3")),
                    true))
            .start());
    awaitAll(1, "n1");
    assertEquals(3, nodes.get("n4").node().cluster().members().join().size());
  }

  private void recover(String name) throws IOException {
    nodes.stop(name);
    ToolRun.of("recover", "--force-new-cluster", nodes.data(name).toString()).assertSucceeded();
    nodes.start(name, new StartMode.CreateAlone(false));
  }

  /** Leaves only n3 running. Its log has the key a, and has lost its last entry. */
  private void startWithALostEnd() throws IOException {
    start(ALL, nodes.together());
    var _ = write("n1", "a");
    awaitAll(write("n1", "a"), "n1", "n2", "n3");
    nodes.close();
    RaftFiles.damageLastEntry(nodes.data("n3").resolve("raft"));
    nodes.start("n3", nodes.together());
  }

  @Test
  void theLastNodeIsRecoveredAlthoughItsLogHasLostItsEnd() throws IOException {
    Runnable advised = InProcessServer.expectLog("lost for good, see raftkv recover");
    startWithALostEnd();
    advised.run();
    recover("n3");
    awaitAll(write("n3", "b"), "n3");
    assertEquals(2, nodes.get("n3").state().view().keys());
  }

  /** The node reads its files again once it has its lost end back. */
  @Test
  void aRestartRepairsDamageThatARunningNodeHasFound() throws IOException {
    Runnable advised = InProcessServer.expectLog("restart it, so that it is repaired");
    startWithALostEnd();
    Path segment = RaftFiles.named(nodes.data("n3"), "log_.*").getFirst();
    Files.writeString(segment.resolveSibling("log_00-00"), "a segment that Ratis has not opened");
    start(List.of("n1", "n2"), nodes.together());
    advised.run();
    nodes.stop("n3");
    start(List.of("n3"), nodes.together());
    awaitAll(write("n1", "b"), "n3");
  }
}
