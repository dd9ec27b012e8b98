package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member that is restarted with another address takes part again. */
@RunsConcurrently
final class MovedMemberTest {
  @TempDir private Path folder;
  private TestNodes nodes;

  @BeforeEach
  void begin() throws IOException {
    nodes = new TestNodes(folder, 1_000_000).named("n1", "n2", "n3");
    start("n1", "n2", "n3");
    put();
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

  private void put() {
    Command put =
        new Command.Put(
            Key.of("k"), Value.wrap(new byte[9]), Command.NO_DEADLINE, Precondition.NONE);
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

  @Test
  void allMembersUseTheNewAddress() throws IOException {
    String leader = nodes.leader();
    String moved = nodes.other(leader);
    nodes.stop(moved);
    put();
    nodes.named(moved); // with another port
    start(moved);
    awaitAll(2);
    nodes.stop(leader); // the third node, which did not make the change, needs the address now
    put();
    awaitAll(3);
    start(leader);
    awaitAll(3);
  }

  /** The leader is one of the moved nodes, because the node that stayed reaches no other. */
  @Test
  void twoOfThreeMembersMoveAtOnce() throws IOException {
    for (String name : new String[] {"n1", "n2", "n3"}) {
      nodes.stop(name);
    }
    nodes.named("n2", "n3");
    start("n1", "n2", "n3");
    put();
    awaitAll(2);
  }

  @Test
  void allMembersMoveAtOnceIfTheirListsSayWhere() throws IOException {
    nodes.close();
    nodes.named("n1", "n2", "n3").withLists();
    start("n1", "n2", "n3");
    String leader = nodes.leader();
    TestNodes.await(
        "the log has the new addresses",
        () ->
            nodes.get(leader).node().cluster().lastReported().stream()
                .allMatch(one -> one.address().equals(nodes.address(one.id()))));
    put();
    awaitAll(2);
  }

  @Test
  void membersThatExchangeTheirAddressesAnswerOnlyForThemselves() throws IOException {
    nodes.close();
    nodes.withLists().exchangeAddresses("n1", "n2");
    nodes.exchangeAddresses("n2", "n3");
    start("n1", "n2", "n3");
    String leader = nodes.leader();
    TestNodes.await(
        "the log has the new addresses",
        () ->
            nodes.get(leader).node().cluster().lastReported().stream()
                .allMatch(one -> one.address().equals(nodes.address(one.id()))));
    put();
    awaitAll(2);
  }

  @Test
  void anotherNodeWithTheNameOfAMemberDoesNotReplaceIt() throws IOException {
    String leader = nodes.leader();
    String stopped = nodes.other(leader);
    nodes.stop(stopped);
    TestNodes strangers = new TestNodes(folder.resolve("strangers"), 1_000_000).named(stopped);
    try (strangers) {
      strangers.start(stopped, new StartMode.Join());
      ChangeReply reply =
          nodes
              .get(leader)
              .node()
              .cluster()
              .join(new JoinRequest(stopped, strangers.address(stopped)))
              .join();
      assertInstanceOf(ChangeReply.Refused.class, reply);
    }
  }
}
