package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.adapters.raft.RaftGroup;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process can take part in groups with different members, over one port. */
@RunsConcurrently
final class TwoGroupsTest {
  private static final List<String> LEFT = List.of("n1", "n2", "n3");
  private static final List<String> RIGHT = List.of("n2", "n3", "n4");

  @TempDir private Path folder;
  private TestNodes nodes;
  private final Map<String, PeerNetwork> networks = new TreeMap<>();
  private final Map<String, Part> parts = new TreeMap<>();

  /** A node's part in a group. */
  private record Part(RaftGroup group, StateMachine state) {}

  @BeforeEach
  void begin() throws IOException {
    nodes = new TestNodes(folder, 1_000_000).named("n1", "n2", "n3", "n4");
    for (String node : List.of("n1", "n2", "n3", "n4")) {
      networks.put(node, nodes.network(node));
    }
    for (String node : LEFT) {
      start(node, "left", LEFT);
    }
    for (String node : RIGHT) {
      start(node, "right", RIGHT);
    }
  }

  @AfterEach
  void end() throws IOException {
    for (Part part : parts.values()) {
      part.group().close();
    }
    networks.values().forEach(PeerNetwork::close);
  }

  private void start(String node, String group, List<String> members) throws IOException {
    Map<String, String> addresses = new HashMap<>();
    members.forEach(member -> addresses.put(member, nodes.address(member)));
    RaftGroup opened =
        nodes.create(
            node,
            group,
            new StartMode.CreateTogether(addresses),
            Objects.requireNonNull(networks.get(node)));
    StateMachine state = new StateMachine(new Retention(1_000, 1 << 20), ChangeListener.NONE);
    parts.put(group + " " + node, new Part(opened, state));
    assertInstanceOf(LogStart.Ready.class, opened.start(ReplicatedState.of(state)));
  }

  private Part part(String group, String node) {
    return Objects.requireNonNull(parts.get(group + " " + node));
  }

  private void put(String node, String group, String key) {
    Command put =
        new Command.Put(
            Key.of(key), Value.wrap(new byte[9]), Command.NO_DEADLINE, Precondition.NONE);
    assertInstanceOf(
        AppendReply.Applied.class,
        part(group, node).group().append(new CommandBatch(1, List.of(put))).join());
  }

  private void awaitKeys(String group, List<String> members, long keys) {
    for (String node : members) {
      TestNodes.await(
          group + " has " + keys + " keys at " + node,
          () -> part(group, node).state().view().keys() == keys);
    }
  }

  @Test
  void eachGroupHasItsOwnMembersAndKeys() {
    put("n1", "left", "a");
    put("n2", "left", "b");
    put("n2", "right", "c");
    awaitKeys("left", LEFT, 2);
    awaitKeys("right", RIGHT, 1);
    assertEquals(
        RIGHT,
        part("right", "n2").group().cluster().members().join().stream()
            .map(Cluster.Member::id)
            .toList());
    assertNull(part("left", "n3").group().barrier().reach().join().refusal());
    assertNull(part("right", "n3").group().barrier().reach().join().refusal());
  }

  @Test
  void oneGroupRestartsWhileTheOtherGoesOn() throws IOException {
    put("n2", "left", "a");
    put("n2", "right", "a");
    part("left", "n2").group().close();
    put("n2", "right", "b");
    put("n3", "left", "b");
    awaitKeys("right", RIGHT, 2);
    start("n2", "left", LEFT);
    put("n2", "left", "c");
    awaitKeys("left", LEFT, 3);
  }

  @Test
  void aStopShowsInAGroupThatOpensLaterButTheEndOfOneGroupIsNoStop() throws IOException {
    put("n2", "left", "a");
    part("left", "n2").group().close();
    assertFalse(Objects.requireNonNull(networks.get("n2")).isStopping());

    part("right", "n2").group().handOver();
    start("n2", "left", LEFT);
    put("n2", "left", "b");
    TestNodes.await(
        "a report of the stop",
        () ->
            part("left", "n3").group().cluster().members().join().stream()
                .anyMatch(member -> "shutting_down".equals(member.unavailableReason())));
  }
}
