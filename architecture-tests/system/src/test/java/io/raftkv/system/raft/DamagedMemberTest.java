package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.system.harness.RaftFiles;
import io.raftkv.system.harness.ToolRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A damaged or missing file ends no member while another one has a copy. */
@Execution(ExecutionMode.CONCURRENT) // each test has its own nodes, and mostly waits
final class DamagedMemberTest {
  private static final String SEGMENTS = "log_.*";
  private static final String OPEN_SEGMENT = "log_inprogress_.*";
  private static final String SNAPSHOTS = ".*\\.rkv";
  private static final String VOTE = "raft-meta";

  @TempDir private Path folder;
  private TestNodes nodes;
  private long revision;

  @BeforeEach
  void begin() {
    nodes = new TestNodes(folder, 1_000_000);
  }

  @AfterEach
  void end() throws IOException {
    nodes.close();
  }

  private void formCluster() throws IOException {
    nodes.named("n1", "n2", "n3");
    start("n1", "n2", "n3");
    put(20);
  }

  /** Forms a cluster whose logs no longer have an entry that names the members. */
  private void formClusterWithPurgedLogs() throws IOException {
    formCluster();
    for (int i = 0; i < 9; i++) { // fills the first segment
      put(new byte[1 << 20]);
    }
    for (int entries : List.of(1_010, 1)) {
      put(entries);
      for (String name : nodes.names()) {
        assertInstanceOf(SnapshotReply.Taken.class, nodes.get(name).node().snapshot().join());
      }
    }
    for (String name : nodes.names()) {
      TestNodes.await(name + " has purged its log", () -> files(name, "log_0-.*").isEmpty());
    }
  }

  private void start(String... names) throws IOException {
    for (String name : names) {
      assertInstanceOf(LogStart.Ready.class, nodes.start(name, nodes.together()).start());
    }
  }

  private void put(int count) {
    for (int i = 0; i < count; i++) {
      put(new byte[9]);
    }
    for (String name : nodes.names()) {
      TestNodes.await(
          name + " is at revision " + revision,
          () -> nodes.get(name).state().view().revision() == revision);
    }
  }

  private void put(byte[] value) {
    Command put =
        new Command.Put(
            Key.of("k" + revision++ % 5),
            Value.wrap(value),
            Command.NO_DEADLINE,
            Precondition.NONE);
    assertInstanceOf(
        AppendReply.Applied.class,
        nodes.get(nodes.leader()).node().append(new CommandBatch(1, List.of(put))).join());
  }

  private List<Path> files(String name, String pattern) {
    return RaftFiles.named(nodes.data(name), pattern);
  }

  private void remove(String name, String pattern) throws IOException {
    assertFalse(files(name, pattern).isEmpty(), pattern);
    for (Path file : files(name, pattern)) {
      Files.delete(file);
    }
  }

  private void damage(String name, String pattern) throws IOException {
    List<Path> files =
        files(name, pattern).stream().filter(file -> file.toFile().length() > 100).toList();
    assertFalse(files.isEmpty(), pattern);
    for (Path file : files) {
      RaftFiles.flipBit(file, 100);
    }
  }

  private String stopFollower() throws IOException {
    String follower = nodes.other(nodes.leader());
    nodes.stop(follower);
    return follower;
  }

  /** Starts the node, and checks that it gets all keys and can lead again. */
  private void assertRepaired(String name) throws IOException {
    start(name);
    put(1);
    assertEquals(
        nodes.get(nodes.other(name)).state().view().hash(), nodes.get(name).state().view().hash());
    TestNodes.await(
        name + " has no limit on its votes", () -> files(name, "log-dropped").isEmpty());
    TestNodes.await(
        name + " leads",
        () -> {
          var _ = nodes.get(nodes.leader()).node().cluster().transfer(name).join();
          return nodes.leader().equals(name);
        });
    put(20);
  }

  private void assertRefused(String name, StartMode mode, String reason) throws IOException {
    Map<Path, ByteBuffer> before = contents(name);
    String refusal =
        assertInstanceOf(LogStart.Refused.class, nodes.start(name, mode).start()).reason();
    nodes.stop(name);
    assertTrue(refusal.contains(reason), refusal);
    assertEquals(before, contents(name));
  }

  private Map<Path, ByteBuffer> contents(String name) throws IOException {
    Map<Path, ByteBuffer> contents = new TreeMap<>();
    for (Path file : files(name, "(?!LOCK).*")) {
      contents.put(file, ByteBuffer.wrap(Files.readAllBytes(file)));
    }
    return contents;
  }

  @Test
  void damagedLogAndLostVoteComeBackFromTheOthers() throws IOException {
    formCluster();
    String name = stopFollower();
    damage(name, OPEN_SEGMENT);
    assertRepaired(name);

    name = stopFollower();
    remove(name, VOTE);
    assertRepaired(name);

    nodes.stop(name); // the leader
    damage(name, SEGMENTS);
    Files.write(files(name, VOTE).getFirst(), new byte[] {-1});
    assertRepaired(name);
  }

  @Test
  void lostSnapshotsComeBackEvenIfThoseOfTheLeaderAreDamaged() throws IOException {
    formClusterWithPurgedLogs();
    String name = stopFollower();
    damage(name, SNAPSHOTS);
    remove(nodes.leader(), SNAPSHOTS);
    assertRepaired(name);

    name = stopFollower();
    remove(name, SNAPSHOTS);
    damage(nodes.leader(), SNAPSHOTS);
    assertRepaired(name);
  }

  @Test
  void lostListOfMembersComesBackFromTheLeader() throws IOException {
    formClusterWithPurgedLogs();
    String name = stopFollower();
    remove(name, "raft-meta.conf");
    start(name);
    TestNodes.await(name + " knows the members", () -> !files(name, "raft-meta.conf").isEmpty());
    nodes.stop(nodes.leader());
    put(1);
  }

  @Test
  void membersWithoutTheirListsVote() throws IOException {
    formClusterWithPurgedLogs();
    String leader = nodes.leader();
    for (String name : List.of(stopFollower(), stopFollower())) {
      remove(name, "raft-meta.conf");
    }
    nodes.stop(leader);
    start("n1", "n2", "n3");
    put(1);
  }

  @Test
  void nothingChangesUntilAMemberWithTheEntriesRuns() throws IOException {
    formCluster();
    String behind = stopFollower();
    put(1);
    String damaged = stopFollower();
    String sound = nodes.other(damaged);
    nodes.stop(sound);
    damage(damaged, OPEN_SEGMENT);
    start(behind);
    assertRefused(damaged, nodes.together(), "no member that answers has entry");
    start(sound);
    assertRepaired(damaged);
  }

  @Test
  void lostVoteNeedsAllMembers() throws IOException {
    formCluster();
    String name = stopFollower();
    String absent = stopFollower();
    remove(name, VOTE);
    assertRefused(name, nodes.together(), "start " + absent + " first");
    start(absent);
    assertRepaired(name);
  }

  @Test
  void aMemberWithoutItsLogFolderJoinsAgain() throws IOException {
    formCluster();
    String name = stopFollower();
    RaftFiles.remove(nodes.data(name).resolve("raft"));
    assertRefused(name, nodes.together(), "remove this node from the cluster, move its folders");
    assertInstanceOf(
        Cluster.ChangeReply.Done.class,
        nodes.get(nodes.leader()).node().cluster().remove(name).join());
    nodes.joinAgain(name, nodes.leader());
  }

  /** Leaves three stopped members, and a copy of the first one from before the others joined. */
  private Path growFromOneMember() throws IOException {
    nodes.named("n1", "n2", "n3");
    nodes.start("n1", new StartMode.CreateAlone(false));
    put(1);
    TestNodes.await("n1 has stopped writing its member file", () -> hasJoined("n1"));
    Path copy = folder.resolve("copy");
    RaftFiles.copy(nodes.data("n1"), copy);
    put(5);
    for (String name : List.of("n2", "n3")) {
      nodes.start(name, new StartMode.Join());
      var request = new Cluster.JoinRequest(name, nodes.address(name));
      assertInstanceOf(
          Cluster.ChangeReply.Done.class, nodes.get("n1").node().cluster().join(request).join());
    }
    TestNodes.await(
        "all know each other",
        () -> nodes.names().stream().allMatch(name -> knownPeers(name) == 2 && hasJoined(name)));
    put(1);
    nodes.close();
    return copy;
  }

  private List<String> identity(String name) {
    try {
      return Files.readAllLines(nodes.data(name).resolve("member.properties"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private long knownPeers(String name) {
    return identity(name).stream().filter(line -> line.startsWith("peer.")).count();
  }

  private boolean hasJoined(String name) {
    return identity(name).contains("joined=true");
  }

  private void startJoinedMembers() throws IOException {
    nodes.start("n2", new StartMode.Join());
    nodes.start("n3", new StartMode.Join());
  }

  private void putBack(Path copy) throws IOException {
    RaftFiles.remove(nodes.data("n1"));
    RaftFiles.copy(copy, nodes.data("n1"));
  }

  @Test
  void firstMemberWithoutItsLogAndItsListOfMembersDoesNotLeadAlone() throws IOException {
    var _ = growFromOneMember();
    remove("n1", SEGMENTS + "|raft-meta.conf");
    nodes.start(
        "n1", new StartMode.CreateAlone(false)); // a lone member lifts its limit while it starts
    assertEquals(1, files("n1", "log-dropped").size());
    startJoinedMembers();
    put(1);
  }

  @Test
  void copyFromBeforeTheJoinsCatchesUpWithMembersThatRun() throws IOException {
    putBack(growFromOneMember());
    startJoinedMembers();
    put(1);
    nodes.start("n1", new StartMode.CreateAlone(false));
    put(0);
    nodes.stop("n2");
    put(1);
  }

  @Test
  void copyThatHasLedAloneStopsAndRemovesNobody() throws IOException {
    putBack(growFromOneMember());
    nodes.start("n1", new StartMode.CreateAlone(false));
    put(new byte[1]);
    revision--; // only the copy has this write
    startJoinedMembers();
    TestNodes.await(
        "n1 stops", () -> nodes.get("n1").node().unavailableReason() == Refusal.REMOVED);
    nodes.stop("n1");
    put(1);
    assertInstanceOf(
        Cluster.ChangeReply.Done.class, nodes.get("n2").node().cluster().remove("n1").join());
    nodes.joinAgain("n1", "n2");
  }

  @Test
  void onlyMemberNeedsNoSegmentBeforeItsSnapshot() throws IOException {
    StartMode alone = startAloneTwice();
    assertInstanceOf(SnapshotReply.Taken.class, nodes.get("n1").node().snapshot().join());
    nodes.stop("n1");
    damage("n1", "log_0-.*");
    assertInstanceOf(LogStart.Ready.class, nodes.start("n1", alone).start());
    put(1);
  }

  @Test
  void onlyMemberRefusesALogWhoseEndMayExistElsewhere() throws IOException {
    StartMode alone = startAloneTwice();
    nodes.stop("n1");
    Path original = folder.resolve("original");
    RaftFiles.copy(nodes.data("n1"), original);
    Files.write(files("n1", OPEN_SEGMENT).getFirst(), new byte[0]);
    assertRefused("n1", alone, "no other member has it");
    remove("n1", OPEN_SEGMENT + "|raft-meta.conf");
    assertRefused("n1", alone, "no other member has it");

    RaftFiles.remove(nodes.data("n1"));
    RaftFiles.copy(original, nodes.data("n1"));
    Path segment = files("n1", OPEN_SEGMENT).getFirst();
    byte[] whole = Files.readAllBytes(segment);
    Files.write(segment, Arrays.copyOf(whole, 200));
    assertRefused("n1", alone, "no other member has it");

    Files.write(segment, whole);
    nodes.start("n1", alone);
    put(1);
  }

  /** Leaves a running member with two segments, since each term begins one. */
  private StartMode startAloneTwice() throws IOException {
    StartMode alone = new StartMode.CreateAlone(false);
    nodes.named("n1");
    for (int i = 0; i < 2; i++) {
      nodes.stop("n1");
      nodes.start("n1", alone);
      put(20);
    }
    assertEquals(2, files("n1", SEGMENTS).size());
    return alone;
  }

  @Test
  void aDamagedMemberKeepsItsFilesUntilTheOthersAreStarted() throws IOException {
    formCluster();
    String name = stopFollower();
    String[] others = nodes.names().toArray(String[]::new);
    var _ = stopFollower();
    nodes.close();
    damage(name, SEGMENTS);
    ToolRun.of("verify", "--data-dir=" + nodes.data(name))
        .assertFailed("Keep the files unless other members serve");
    assertRefused(name, nodes.together(), "no other member answers; start the others");
    start(others);
    assertRepaired(name);
  }
}
