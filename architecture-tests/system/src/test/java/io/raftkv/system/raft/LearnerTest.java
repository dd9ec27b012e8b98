package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.api.admin.Registration;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.system.harness.RaftFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Learners and registered members, with real Ratis. */
@RunsConcurrently
final class LearnerTest {
  @TempDir private Path folder;
  private TestNodes nodes;

  @BeforeEach
  void begin() throws IOException {
    nodes = new TestNodes(folder, 1_000_000).named("n1", "n2", "n3");
    nodes.start("n1", new StartMode.CreateAlone(false));
    put();
  }

  @AfterEach
  void end() throws IOException {
    nodes.close();
  }

  private Cluster at(String name) {
    return nodes.get(name).node().cluster();
  }

  private void start(String name) throws IOException {
    nodes.start(name, new StartMode.Join());
  }

  private void join(String name, boolean learner) throws IOException {
    start(name);
    assertDone(at("n1").join(new JoinRequest(name, nodes.address(name), learner)));
  }

  /** Writes, and waits until all running nodes have the write. */
  private void put() {
    Command put =
        new Command.Put(
            Key.of("k"), Value.wrap(new byte[9]), Command.NO_DEADLINE, Precondition.NONE);
    TestNodes.Running leader = nodes.get(nodes.leader());
    assertInstanceOf(
        AppendReply.Applied.class, leader.node().append(new CommandBatch(1, List.of(put))).join());
    long revision = leader.state().view().revision();
    for (String name : nodes.names()) {
      TestNodes.await(
          name + " has the write", () -> nodes.get(name).state().view().revision() >= revision);
    }
  }

  private static void assertDone(CompletableFuture<ChangeReply> reply) {
    assertInstanceOf(ChangeReply.Done.class, reply.join(), reply.join().toString());
  }

  private static void assertRefused(String code, CompletableFuture<ChangeReply> reply) {
    assertEquals(code, assertInstanceOf(ChangeReply.Refused.class, reply.join()).code());
  }

  private Registration registration(long number, String at) {
    return new Registration(number, "", true, List.of("http://" + nodes.address(at)));
  }

  @Test
  void anAbsentLearnerHoldsUpNeitherWritesNorChanges() throws IOException {
    join("n2", true);
    put();
    assertTrue(at("n2").isLearner());
    assertRefused("other_role", at("n1").join(new JoinRequest("n2", nodes.address("n2"))));
    assertRefused("is_learner", at("n2").transfer("n2"));
    assertRefused("last_member", at("n2").remove("n1"));
    nodes.stop("n2");

    put();
    assertRefused("learner_not_ready", at("n1").promote("n2"));
    join("n3", false);
    assertDone(at("n1").remove("n2"));
    assertEquals(
        List.of("n1", "n3"), at("n1").members().join().stream().map(Cluster.Member::id).toList());
  }

  @Test
  void promotedLearnersElectALeaderWithOrWithoutARestart() throws IOException {
    join("n2", true);
    join("n3", true);
    put();
    nodes.stop("n3");
    start("n3");
    put();

    assertDone(at("n3").promote("n2"));
    assertDone(at("n3").promote("n3"));
    assertRefused("not_a_learner", at("n1").promote("n3"));
    put();
    nodes.stop("n1");
    put();
  }

  @Test
  void aRegisteredMemberKeepsItsNumberThroughRestartsAndAMove() throws IOException {
    assertDone(at("n1").register(registration(-7, "n2")));
    assertRefused("address_taken", at("n1").register(registration(8, "n2")));
    assertRefused("address_taken", at("n1").register(registration(8, "n1")));
    assertDone(at("n1").register(registration(8, "n3")));
    assertDone(at("n1").unregister(registration(8, "n3")));
    nodes.stop("n1");
    start("n1");

    start("n2");
    TestNodes.await("n2 is admitted", () -> at("n2").isLearner());
    put();
    assertEquals(-7, at("n2").numberOf("n2"));

    TestNodes.await("n2 has joined", () -> !nodes.get("n2").node().participation().joining());
    var _ = at("n1").members().join(); // the leader learns by which data it knows n2
    nodes.stop("n2");
    nodes.named("n2");
    start("n2");
    put();
    assertEquals(List.of(registration(-7, "n2").withNodeId("n2")), at("n1").registrations());
  }

  @Test
  void allMembersMoveAtOnceToTheirRegisteredAddresses() throws IOException {
    join("n2", false);
    put();
    List<String> names = List.of("n1", "n2");
    nodes.named("n1", "n2");
    for (String name : names) {
      assertDone(at("n1").register(registration(at("n1").numberOf(name), name).withNodeId(name)));
    }
    for (String name : names) {
      nodes.stop(name);
    }
    for (String name : names) {
      start(name);
    }

    List<String> moved = names.stream().map(nodes::address).toList();
    TestNodes.await(
        "the log names them",
        () -> at("n1").lastReported().stream().map(Cluster.Member::address).toList().equals(moved));
    put();
  }

  @Test
  void refusedChangesSucceedAfterTheStepsThatTheyName() throws IOException {
    JoinRequest learner = new JoinRequest("n2", nodes.address("n2"), true);
    assertAdvises("start it with raft.join_addr", at("n1").join(learner));
    nodes.start("n2", new StartMode.CreateAlone(false));
    assertAdvises("move its folders away", at("n1").join(learner));
    nodes.joinAgain("n2", "n1");
    assertAdvises("remove it first", at("n1").join(learner));
    assertDone(at("n1").remove("n2"));
    nodes.stop("n2");
    RaftFiles.remove(nodes.data("n2"));
    join("n2", true);
    put();
    assertAdvises("promote it to give", at("n1").join(new JoinRequest("n2", nodes.address("n2"))));
    assertAdvises("promote it first", at("n1").transfer("n2"));
    assertDone(at("n1").promote("n2"));
    TestNodes.await("n2 leads", () -> at("n1").transfer("n2").join() instanceof ChangeReply.Done);
  }

  @Test
  void aNameAndAnAddressAreFreeOnceTheirMemberIsRemoved() throws IOException {
    join("n2", true);
    Registration sameAddress = registration(8, "n2");
    assertRefused("address_taken", at("n1").join(new JoinRequest("n3", nodes.address("n2"))));
    nodes.stop("n2");
    RaftFiles.remove(nodes.data("n2"));
    nodes.named("n2");
    start("n2");
    JoinRequest sameName = new JoinRequest("n2", nodes.address("n2"), true);
    assertRefused("node_id_taken", at("n1").join(sameName));
    assertDone(at("n1").remove("n2"));
    assertDone(at("n1").join(sameName));
    assertDone(at("n1").register(sameAddress));
  }

  @Test
  void aMemberIsRemovedOnceTheOthersAreBack() throws IOException {
    join("n2", false);
    join("n3", false);
    put();
    nodes.stop("n3");
    assertAdvises("bring the others back", at("n1").remove("n2"));
    start("n3");
    put();
    TestNodes.await(
        "n2 is removed", () -> at("n1").remove("n2").join() instanceof ChangeReply.Done);
  }

  @Test
  void aPendingMemberMakesRoomForAnother() {
    for (int i = 1; i <= 16; i++) {
      nodes.named("p" + i);
      assertDone(at("n1").register(registration(i, "p" + i)));
    }
    assertRefused("too_many_pending", at("n1").register(registration(17, "n2")));
    assertDone(at("n1").unregister(registration(1, "p1")));
    assertDone(at("n1").register(registration(17, "n2")));
  }

  private static void assertAdvises(String advice, CompletableFuture<ChangeReply> reply) {
    assertTrue(reply.join().toString().contains(advice), reply.join().toString());
  }
}
