package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.domain.OldestRelease;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.Tenancy;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes of a cluster are upgraded one by one to a later version, and one goes back. */
@RunsConcurrently
final class MixedVersionsTest {
  private static final AppendReply HELD_BACK = new AppendReply.Refused(Refusal.UPGRADING);
  private static final String LATER = FutureCodec.FORMAT + ".0.0";
  private static final String PRESENT = (FutureCodec.FORMAT - 1) + ".0.0";

  @TempDir private Path folder;

  private TestNodes nodes;

  MixedVersionsTest() {
    nodes = new TestNodes(Path.of(""), 1_000_000);
  }

  @BeforeEach
  void begin() throws IOException {
    nodes = new TestNodes(folder, 1_000_000).named("n1", "n2", "n3");
    nodes.runs("n1", new FutureCodec());
    nodes.runs("n2", new FutureCodec());
    for (String name : List.of("n1", "n2", "n3")) {
      assertInstanceOf(LogStart.Ready.class, nodes.start(name, nodes.together()).start());
    }
  }

  @AfterEach
  void end() throws IOException {
    nodes.close();
  }

  private AppendReply append(String by, Command command) {
    return nodes.get(by).node().append(new CommandBatch(1, List.of(command))).join();
  }

  private void write(String by) {
    Command old =
        new Command.Put(Key.of("k"), Value.of(by), Command.NO_DEADLINE, Precondition.NONE);
    assertInstanceOf(AppendReply.Applied.class, append(by, old));
  }

  /** Sends a write that the present version does not know. */
  private AppendReply writeNew(String by) {
    return append(by, new Command.SetDeadline(Key.of("k"), Long.MAX_VALUE));
  }

  private void restart(String name, BatchCodec version) throws IOException {
    nodes.stop(name);
    nodes.runs(name, version);
    assertInstanceOf(LogStart.Ready.class, nodes.start(name, nodes.together()).start());
  }

  @Test
  void onlyNewCommandsWaitForTheLastUpgrade() throws IOException {
    for (String leader : List.of("n3", "n1")) { // the old version leads, then the new one
      nodes.leader();
      assertEquals(
          new ChangeReply.Done(leader), nodes.get("n2").node().cluster().transfer(leader).join());
      write("n1");
      write("n3");
      assertEquals(HELD_BACK, writeNew("n1"), leader);
      assertEquals(HELD_BACK, writeNew("n2"), leader);
    }
    assertEquals(
        List.of(LATER, LATER, PRESENT),
        nodes.get("n1").node().cluster().members().join().stream()
            .map(Cluster.Member::version)
            .toList());
    restart("n3", new FutureCodec());
    TestNodes.await(
        "all nodes know the new command", () -> writeNew("n2") instanceof AppendReply.Applied);
    downgradedNodeStopsAndLosesNothing();
    olderNodeCannotJoin();
  }

  @Test
  void aMemberOfAnOlderReleaseGetsNoEntriesUntilItIsUpgraded() throws IOException {
    nodes.leader();
    write("n3");
    restart("n3", new FutureCodec(OldestRelease.FORMAT - 1));
    for (String name : List.of("n1", "n2")) {
      TestNodes.await(name + " lists n3 as outdated", () -> isOutdatedAt(name));
    }
    nodes.leader();
    write("n1");
    long committed = nodes.get("n1").node().cluster().leadership().commitIndex();
    write("n1");
    write("n2");
    assertTrue(isOutdatedAt("n1"));
    assertTrue(nodes.get("n3").node().cluster().leadership().lastLogIndex() < committed);

    restart("n3", new StorageBatchCodec());
    TestNodes.await(
        "n3 has all writes",
        () -> nodes.get("n3").state().view().equals(nodes.get("n1").state().view()));
    write("n3");
    assertFalse(isOutdatedAt("n1"));
  }

  /** Returns whether the named node lists n3 as outdated. */
  private boolean isOutdatedAt(String name) {
    return nodes.get(name).node().cluster().members().join().stream()
        .anyMatch(
            member ->
                member.id().equals("n3")
                    && !member.responds()
                    && Cluster.Member.OUTDATED.equals(member.unavailableReason()));
  }

  /** Returns a command after which the cluster needs format 13 for good. */
  private static Command addingTenant() {
    UUID id = new UUID(1, 2);
    Scope scope = Scope.rootedAt(Key.of("t")).withTenancy(new Tenancy(id, 1, List.of()));
    return new Command.ChangeAccess(
        new AccessChange.AddUser(
            new User(id, "acme", "", Role.WRITE, scope, false, false, 0, 1, 1)));
  }

  private void downgradedNodeStopsAndLosesNothing() throws IOException {
    assertInstanceOf(AppendReply.Applied.class, append("n1", addingTenant()));
    restart("n3", new FutureCodec(OldestRelease.FORMAT));
    TestNodes.await(
        "n3 stops", () -> nodes.get("n3").node().unavailableReason() == Refusal.OUTDATED);
    String trouble = String.valueOf(nodes.get("n3").node().participation().trouble());
    assertTrue(
        trouble.matches(
            "entry [0-9]+ of the log was written by a newer RaftKV \\(format "
                + FutureCodec.FORMAT
                + ".*"),
        trouble);
    write("n1");
    TestNodes.await("the leader knows the version", () -> HELD_BACK.equals(writeNew("n1")));
    Command delete = new Command.Delete(Key.of("k"), Precondition.NONE);
    Command fingerprinted = new Command.Idempotent(new RequestId("c", 1, 7), delete, null);
    assertInstanceOf(
        AppendReply.Applied.class, append("n1", fingerprinted), "the format is in use");
    restart("n3", new FutureCodec());
    write("n3");
    TestNodes.await(
        "n3 has all writes",
        () -> nodes.get("n3").state().view().equals(nodes.get("n1").state().view()));
    TestNodes.await(
        "all nodes know the new command again",
        () -> writeNew("n2") instanceof AppendReply.Applied);
  }

  private void olderNodeCannotJoin() throws IOException {
    nodes.named("n4").start("n4", new StartMode.Join());
    JoinRequest older = new JoinRequest("n4", nodes.address("n4"));
    ChangeReply.Refused refused =
        assertInstanceOf(
            ChangeReply.Refused.class, nodes.get("n1").node().cluster().join(older).join());
    assertTrue(
        refused.reason().contains("it runs version " + PRESENT + ", which"), refused.reason());
    nodes.stop("n4");
    nodes.runs("n4", new FutureCodec());
    nodes.start("n4", new StartMode.Join());
    assertEquals(new ChangeReply.Done("n4"), nodes.get("n1").node().cluster().join(older).join());
  }
}
