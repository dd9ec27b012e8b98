package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.health.Quorum;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Nodes get into their cluster, or are refused with a reason. */
@Execution(ExecutionMode.CONCURRENT) // each test has its own nodes, and mostly waits
final class ClusterCreationTest {
  private static final List<String> ALL = List.of("n1", "n2", "n3");

  @TempDir private Path folder;
  private TestNodes nodes;

  ClusterCreationTest() {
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

  private void startAll() throws IOException {
    for (String name : ALL) {
      assertInstanceOf(LogStart.Ready.class, nodes.start(name, nodes.together()).start());
    }
  }

  private void write(String node, String key) {
    Command put =
        new Command.Put(Key.of(key), Value.of(key), Command.NO_DEADLINE, Precondition.NONE);
    assertInstanceOf(
        AppendReply.Applied.class,
        nodes.get(node).node().append(new CommandBatch(1, List.of(put))).join());
  }

  private String refusal(String name, StartMode startMode) throws IOException {
    String reason =
        assertInstanceOf(LogStart.Refused.class, nodes.start(name, startMode).start()).reason();
    nodes.stop(name);
    return reason;
  }

  private void wipe(String name) throws IOException {
    try (Stream<Path> files = Files.walk(nodes.data(name))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private void awaitKnown(String by, String whom) {
    Path file = MemberSnapshots.memberFile(nodes.data(by));
    TestNodes.await(
        by + " knows " + whom,
        () -> {
          try {
            return Files.readString(file).contains("peer." + whom + "=");
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Test
  void occupiedPeerPortIsReportedWithTheReason() throws IOException {
    String address = nodes.address("n1");
    int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
    try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      BindException error =
          assertThrows(
              BindException.class, () -> nodes.start("n1", new StartMode.CreateAlone(false)));
      assertEquals(
          "cannot listen to the other nodes on " + address + ": Address already in use",
          error.getMessage());
    }
  }

  @Test
  void nodeWithLostDataCannotResumeItsOldMembership() throws IOException {
    startAll();
    write("n1", "a");
    awaitKnown("n1", "n3");
    awaitKnown("n2", "n3");
    nodes.stop("n3");
    wipe("n3");
    String reason = refusal("n3", nodes.together());
    assertTrue(reason.contains("has lost the data"), reason);
    write("n2", "b");
    assertEquals(new ChangeReply.Done("n3"), nodes.get("n1").node().cluster().remove("n3").join());
    nodes.start("n3", new StartMode.Join());
    assertEquals(
        new ChangeReply.Done("n3"),
        nodes.get("n2").node().cluster().join(new JoinRequest("n3", nodes.address("n3"))).join());
    TestNodes.await("n3 has all writes", () -> nodes.get("n3").state().view().revision() == 2);

    assertEquals(new ChangeReply.Done("n3"), nodes.get("n1").node().cluster().remove("n3").join());
    TestNodes.await(
        "n3 stops serving", () -> nodes.get("n3").node().unavailableReason() == Refusal.REMOVED);
    ChangeReply again =
        nodes.get("n1").node().cluster().join(new JoinRequest("n3", nodes.address("n3"))).join();
    assertTrue(again.toString().contains("removed from this cluster; move its"), again::toString);
    nodes.joinAgain("n3", "n1");
  }

  @Test
  void nodeWithAnotherListOfMembersSaysWhyItHasNoLeader() throws IOException {
    nodes.start(
        "n3",
        new StartMode.CreateTogether(Map.of("n1", nodes.address("n1"), "n3", nodes.address("n3"))));
    nodes.start("n1", new StartMode.CreateAlone(false));
    Cluster cluster = nodes.get("n3").node().cluster();
    TestNodes.await(
        "n3 names the cause",
        () ->
            Quorum.of(cluster.lastReported())
                .text()
                .startsWith("n1 answers, but belongs to another cluster"));

    nodes.stop("n1");
    TestNodes.await(
        "n3 misses n1",
        () -> Quorum.of(cluster.lastReported()).text().startsWith("n1 does not answer"));
  }

  @Test
  void serversThatLeadClustersOfTheirOwnStopServingUnderOneList() throws IOException {
    for (String name : List.of("n1", "n2")) {
      nodes.start(name, new StartMode.CreateAlone(false));
      write(name, "a");
      nodes.stop(name);
    }
    nodes.withLists().start("n1", nodes.together());
    write("n1", "b"); // its list may only be outdated
    nodes.start("n2", nodes.together());
    for (String name : List.of("n1", "n2")) {
      TestNodes.await(name + " stops", () -> nodes.get(name).node().listDifference() != null);
      assertEquals(Refusal.RECOVERING, nodes.get(name).node().barrier().reach().join().refusal());
    }
  }

  @Test
  void aServerJoinsNoClusterOfWhichItListsNoMember() throws IOException {
    nodes.withLists().start("n1", new StartMode.CreateAlone(false));
    try (TestNodes others =
        new TestNodes(folder.resolve("others"), 1_000_000).named("x", "y").withLists()) {
      others.start("x", new StartMode.Join());
      write("n1", "a");

      ChangeReply reply =
          nodes.get("n1").node().cluster().join(new JoinRequest("x", others.address("x"))).join();
      assertTrue(reply.toString().contains("but has reached a cluster of n1="), reply::toString);
    }
  }

  @Test
  void firstNodeThatHasLostItsDiskCreatesNoEmptyClusterBesideItsOwn() throws IOException {
    StartMode alone = new StartMode.CreateAlone(true);
    assertInstanceOf(LogStart.Ready.class, nodes.start("n1", alone).start());
    nodes.leader();
    nodes.start("n2", new StartMode.Join());
    assertEquals(
        new ChangeReply.Done("n2"),
        nodes.get("n1").node().cluster().join(new JoinRequest("n2", nodes.address("n2"))).join());
    TestNodes.await("n2 serves", () -> nodes.get("n2").node().unavailableReason() == null);
    nodes.stop("n1");
    wipe("n1");

    String reason = refusal("n1", alone);

    assertTrue(reason.startsWith("n2 belongs to a cluster that expects this node"), reason);
  }

  @Test
  void nodeThatIsItselfJoiningSendsANewcomerOnWithoutWaitingForALeader() throws Exception {
    nodes.start("n1", new StartMode.Join());
    var reply = nodes.get("n1").node().cluster().join(new JoinRequest("n2", nodes.address("n2")));
    assertEquals(
        new ChangeReply.Unavailable(Refusal.NO_LEADER),
        reply.get(TestNodes.TIMEOUT.toMillis() * 3 / 4, TimeUnit.MILLISECONDS));
  }

  @Test
  void memberOfAnEarlierClusterWithTheSameIdStaysOutside() throws IOException {
    startAll();
    write("n3", "old");
    TestNodes.await("n3 has the write", () -> nodes.get("n3").state().view().revision() == 1);
    nodes.close();
    for (String name : List.of("n1", "n2")) {
      wipe(name);
      nodes.start(name, nodes.together());
    }
    write("n1", "a");
    write("n1", "b");
    String reason = refusal("n3", nodes.together());
    assertTrue(reason.contains("another cluster with the same members"), reason);

    TestNodes.Running old = nodes.start("n3", new StartMode.ExistingDataOnly()); // asks nobody
    TestNodes.await("n3 stops serving", () -> old.node().unavailableReason() == Refusal.REMOVED);
    assertEquals(0, old.state().view().revision(), "no leader has committed its entries");
    assertTrue(
        Files.readString(MemberSnapshots.memberFile(nodes.data("n3"))).contains("removed=false"));
    write("n2", "c");
    nodes.joinAgain("n3", "n1");
  }

  /** Kubernetes always starts a node with the same flags, and sometimes with an empty volume. */
  @Test
  void nodeWithLostDataJoinsAgainAsANewMember() throws Exception {
    startAllTogetherOrRejoin();
    write("n1", "a");
    for (int loss = 1; loss <= 2; loss++) {
      awaitKnown("n1", "n3");
      awaitKnown("n2", "n3");
      String before = Files.readString(MemberSnapshots.memberFile(nodes.data("n3")));
      nodes.stop("n3");
      wipe("n3");
      nodes.start("n3", nodes.togetherOrRejoin());
      assertTrue(nodes.get("n3").node().participation().joining());
      assertEquals(
          new ChangeReply.Done("n3"),
          nodes.get("n2").node().cluster().join(new JoinRequest("n3", nodes.address("n3"))).join());
      write("n3", "after-loss-" + loss);
      long revisions = 1L + loss;
      TestNodes.await(
          "n3 has all writes", () -> nodes.get("n3").state().view().revision() == revisions);
      TestNodes.await("n3 is a member", () -> !nodes.get("n3").node().participation().joining());
      assertNull(nodes.get("n3").node().participation().trouble());
      assertNotEquals(before, Files.readString(MemberSnapshots.memberFile(nodes.data("n3"))));
      assertEquals(3, nodes.get("n1").node().cluster().members().join().size());
    }
  }

  /** The node was killed after the leader had removed it, and before it had a new log. */
  @Test
  void interruptedNewMemberWaitsAndCreatesNoCluster() throws Exception {
    startAllTogetherOrRejoin();
    write("n1", "a");
    awaitKnown("n1", "n3");
    awaitKnown("n2", "n3");
    nodes.stop("n3");
    wipe("n3");
    assertEquals(new ChangeReply.Done("n3"), nodes.get("n1").node().cluster().remove("n3").join());
    String other = Files.readString(MemberSnapshots.memberFile(nodes.data("n1")));
    Files.createDirectories(nodes.data("n3"));
    Files.writeString(
        MemberSnapshots.memberFile(nodes.data("n3")),
        other
            .replaceAll("(?m)^(checksum=|peer\\.).*\n", "")
            .replaceAll("(?m)^node_id=.*", "node_id=n3")
            .replaceAll("(?m)^incarnation=.*", "incarnation=" + new UUID(7, 7) + "@1000")
            .replaceAll("(?m)^pending=.*", "pending=true")
            .replaceAll("(?m)^joined=.*", "joined=false"));
    assertInstanceOf(LogStart.Ready.class, nodes.start("n3", nodes.togetherOrRejoin()).start());
    assertTrue(nodes.get("n3").node().participation().joining());
    assertEquals(2, nodes.get("n1").node().cluster().members().join().size());
    assertEquals(
        new ChangeReply.Done("n3"),
        nodes.get("n2").node().cluster().join(new JoinRequest("n3", nodes.address("n3"))).join());
    TestNodes.await("n3 has all writes", () -> nodes.get("n3").state().view().revision() == 1);
    TestNodes.await("n3 is a member", () -> !nodes.get("n3").node().participation().joining());
  }

  private void startAllTogetherOrRejoin() throws Exception {
    try (ExecutorService starters = Executors.newFixedThreadPool(ALL.size())) {
      List<Callable<LogStart>> starts = new ArrayList<>();
      for (String name : ALL) {
        starts.add(() -> nodes.start(name, nodes.togetherOrRejoin()).start());
      }
      for (Future<LogStart> start : starters.invokeAll(starts)) {
        assertInstanceOf(LogStart.Ready.class, start.get());
      }
    }
  }

  @Test
  void differentMemberListIsRefusedWithTheReason() throws IOException {
    nodes.start("n1", nodes.together());
    nodes.start("n2", nodes.together());
    nodes.leader();
    Map<String, String> other =
        Map.of(
            "n1",
            nodes.address("n1"),
            "n2",
            nodes.address("n2"),
            "n3",
            nodes.address("n3"),
            "n4",
            "127.0.0.1:1");
    String reason = refusal("n3", new StartMode.CreateTogether(other));
    assertTrue(reason.contains("raft.initial_cluster must be the same"), reason);
    reason = refusal("n3", new StartMode.CreateTogether(Map.of("n3", "127.0.0.1:1")));
    assertTrue(reason.contains("n3 is at 127.0.0.1:1, and raft.raft_addr says"), reason);
    reason = refusal("n3", new StartMode.CreateTogether(Map.of("n1", nodes.address("n1"))));
    assertTrue(reason.contains("does not name this node"), reason);
    reason = refusal("n3", new StartMode.ExistingDataOnly());
    assertTrue(reason.contains("raft.bootstrap"), reason);
    nodes.start("n3", nodes.together());
    write("n3", "a");
  }

  @Test
  void firstNodeThatLostItsDiskCreatesNoNewCluster() throws IOException {
    nodes.start("n1", new StartMode.CreateAlone(false));
    write("n1", "a");
    nodes.start("n2", new StartMode.Join());
    assertEquals(
        new ChangeReply.Done("n2"),
        nodes.get("n1").node().cluster().join(new JoinRequest("n2", nodes.address("n2"))).join());
    nodes.stop("n1");
    wipe("n1");
    nodes.start("n1", new StartMode.CreateAlone(false));
    TestNodes.await(
        "n1 stops serving", () -> nodes.get("n1").node().unavailableReason() == Refusal.REMOVED);
    nodes.stop("n1");
    String reason = refusal("n1", new StartMode.CreateAlone(false));
    assertTrue(reason.contains("stays out"), reason);
  }

  @Test
  void mismatchedFoldersAreRefused() throws IOException {
    startAll();
    write("n1", "a");
    nodes.stop("n1");
    nodes.stop("n2");
    nodes.stop("n3");
    Path file = MemberSnapshots.memberFile(nodes.data("n1"));
    Path aside = folder.resolve("aside");
    Files.move(file, aside);
    String reason = refusal("n1", nodes.together());
    assertTrue(reason.contains("bring the data folder back"), reason);
    Files.writeString(
        file,
        Files.readString(aside).replaceAll("checksum=.*", "").replace("node_id=n1", "node_id=n7"));
    reason = refusal("n1", nodes.together());
    assertTrue(reason.contains("belongs to the node n7, not to n1"), reason);
    Files.delete(file);
    Files.move(aside, file);
    Files.move(nodes.data("n1").resolve("raft"), aside);
    reason = refusal("n1", nodes.together());
    assertTrue(reason.contains("is missing") && reason.contains("start it with raft.join"), reason);
    Files.move(aside, nodes.data("n1").resolve("raft"));
    startAll();
    write("n1", "b");
    TestNodes.await("n1 has all writes", () -> nodes.get("n1").state().view().revision() == 2);
  }
}
