package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.rpc.PeerLoss;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Leadership;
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

/** Followers replace a leader whose connections have ended, but only if a majority has lost it. */
@RunsConcurrently
final class LostLeaderTest {
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(10);

  private static final Command PUT =
      new Command.Put(Key.of("k"), Value.wrap(new byte[9]), Command.NO_DEADLINE, Precondition.NONE);

  @TempDir private Path folder;

  private TestNodes cluster() throws IOException {
    TestNodes nodes =
        new TestNodes(folder, 1_000_000)
            .named("n1", "n2", "n3")
            .heartbeatTimeout(HEARTBEAT_TIMEOUT);
    for (String name : List.of("n1", "n2", "n3")) {
      nodes.start(name, nodes.together());
    }
    return nodes;
  }

  private static String stateAtAnother(TestNodes nodes, String name) {
    return nodes.get(nodes.other(name)).node().cluster().members().join().stream()
        .filter(member -> member.id().equals(name))
        .findFirst()
        .orElseThrow()
        .state();
  }

  @Test
  void aCrashedLeaderIsReplacedBeforeAnyTimeoutCouldEnd() throws IOException {
    try (TestNodes nodes = cluster()) {
      String leader = nodes.leader();
      putAtEach(nodes);
      long beforeLastContact = System.nanoTime();
      put(nodes, leader);
      assertEquals(Leadership.LEADER, stateAtAnother(nodes, leader));

      nodes.get(leader).network().close();
      TestNodes.await(
          "another leader",
          () ->
              nodes.names().stream()
                  .anyMatch(
                      name -> !name.equals(leader) && nodes.get(name).node().cluster().leads()));

      assertTrue(System.nanoTime() - beforeLastContact < HEARTBEAT_TIMEOUT.toNanos());
      assertEquals(Cluster.Member.UNREACHABLE, stateAtAnother(nodes, leader));
      nodes.stop(leader);
      String next = nodes.leader();
      put(nodes, next);
      assertEquals(5, nodes.get(next).state().view().revision());
    }
  }

  @Test
  void aLeaderStaysIfOnlyOneFollowerHasLostIt() throws IOException {
    try (TestNodes nodes = cluster()) {
      String leader = nodes.leader();
      putAtEach(nodes);
      String follower = nodes.other(leader);
      Cluster view = nodes.get(follower).node().cluster();
      long term = view.leadership().term();

      TestNodes.await(
          "the loss of the leader",
          () -> {
            nodes.get(follower).network().groups().peerLost(nodes.address(leader), PeerLoss.ENDED);
            return view.leadership().leaderId() == null;
          });
      TestNodes.await("the next heartbeat", () -> view.leadership().leaderId() != null);
      put(nodes, follower);

      assertEquals(leader, nodes.leader());
      assertEquals(term, view.leadership().term());
    }
  }

  @Test
  void aWriteThatWaitsForALeaderIsRefusedWhenItsNodeStops() throws IOException {
    try (TestNodes nodes = new TestNodes(folder, 1_000_000).named("n1", "n2", "n3")) {
      var reply =
          nodes.start("n1", nodes.together()).node().append(new CommandBatch(1, List.of(PUT)));

      nodes.stop("n1");

      assertEquals(new AppendReply.Refused(Refusal.SHUTTING_DOWN), reply.join());
    }
  }

  /** Leaves each follower with a connection to the leader, and with nothing to learn from it. */
  private static void putAtEach(TestNodes nodes) {
    nodes.names().forEach(name -> put(nodes, name));
    for (String name : nodes.names()) {
      TestNodes.await("all writes", () -> nodes.get(name).state().view().revision() == 3);
    }
  }

  private static void put(TestNodes nodes, String name) {
    assertInstanceOf(
        AppendReply.Applied.class,
        nodes.get(name).node().append(new CommandBatch(1, List.of(PUT))).join());
  }
}
