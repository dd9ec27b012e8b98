package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.RaftGroup;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster where one node's clock is wrong. */
@RunsConcurrently
final class WrongClockTest {
  private static final Instant NOW = Instant.parse("2027-01-15T08:00:00Z");
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  @TempDir private Path folder;

  private TestNodes nodes;
  private long writes;

  WrongClockTest() {
    nodes = new TestNodes(Path.of(""), 1_000_000);
  }

  @BeforeEach
  void begin() throws IOException {
    nodes = new TestNodes(folder, 1_000_000).named("n1", "n2", "n3");
    for (String name : NAMES) {
      nodes.at(name, NOW);
      assertInstanceOf(LogStart.Ready.class, nodes.start(name, nodes.together()).start());
    }
  }

  @AfterEach
  void end() throws IOException {
    nodes.close();
  }

  /** Writes a key that lives for a minute, stamped by a node whose clock shows this time. */
  private void write(String by, Instant clock) {
    long at = clock.toEpochMilli();
    Command put =
        new Command.Put(Key.of(by), Value.of("v"), at + MINUTE.toMillis(), Precondition.NONE);
    assertInstanceOf(
        AppendReply.Applied.class,
        nodes.get(by).node().append(new CommandBatch(at, List.of(put))).join());
    writes++;
  }

  /** Waits until all nodes have applied all writes, and checks their time to within a minute. */
  private void assertTimeOfAll(Instant expected) {
    for (String name : NAMES) {
      StateMachine state = nodes.get(name).state();
      TestNodes.await(name + " has all writes", () -> state.view().revision() == writes);
      Instant time = Instant.ofEpochMilli(state.view().clockMillis());
      assertTrue(
          Duration.between(expected, time).abs().compareTo(MINUTE) < 0, () -> name + ": " + time);
    }
  }

  /** Checks that the keys written for a minute end in about a minute. */
  private void assertKeysEnd(int keys) {
    for (String name : NAMES) {
      StateMachine state = nodes.get(name).state();
      assertEquals(0, state.deadlines().due(NOW.toEpochMilli(), 9).size(), name);
      long end = NOW.plus(MINUTE).plus(MINUTE).toEpochMilli();
      assertEquals(keys, state.deadlines().due(end, 9).size(), name);
    }
  }

  @Test
  void wrongClockOfAFollowerDoesNotAffectTheStore() {
    String leader = nodes.leader();
    String follower = nodes.other(leader);
    for (Duration wrong : List.of(Duration.ofDays(200), Duration.ofDays(-200))) {
      write(follower, NOW.plus(wrong));
      write(leader, NOW);
      assertTimeOfAll(NOW);
      assertKeysEnd(2);
    }
  }

  @Test
  void leaderWithAWrongClockUsesTheTimeOfTheOthers() {
    String leader = nodes.leader();
    String follower = nodes.other(leader);
    RaftGroup node = nodes.get(leader).node();
    Instant wrong = NOW.plus(Duration.ofDays(200));
    nodes.at(leader, wrong);
    TestNodes.await(
        "the wrong clock is noticed",
        () -> node.participation().clockAheadMillis() > Duration.ofDays(199).toMillis());
    assertTrue(
        Math.abs(nodes.get(follower).node().participation().clockAheadMillis())
            < MINUTE.toMillis());
    write(leader, wrong);
    write(follower, NOW);
    assertTimeOfAll(NOW);
    assertKeysEnd(2);
    assertTrue(node.clock().instant().isBefore(NOW.plus(MINUTE)));
    assertTrue(nodes.alarms(leader).matches("clock_wrong: .* ahead of .*; set it.*"));
    assertEquals("", nodes.alarms(follower));
    nodes.at(leader, NOW);
    assertEquals("", nodes.alarms(leader));
    assertTrue(
        Math.abs(node.participation().clockAheadMillis()) < MINUTE.toMillis(),
        "the correction is noticed at once");
  }

  @Test
  void aServerThatStartsWithAWrongClockBesideOneMemberTakesThatMembersTime() throws IOException {
    nodes.close();
    nodes = new TestNodes(folder.resolve("running"), 1_000_000).named("n1", "n2", "n3");
    for (String name : NAMES) {
      nodes.clockAheadBy(name, Duration.ZERO);
      nodes.start(name, nodes.together());
    }
    write("n1", Instant.now());
    assertTimeOfAll(Instant.now());
    TestNodes.await("n1 knows the time", ((StoreClock) nodes.get("n1").node().clock())::settle);
    nodes.stop("n3");
    nodes.stop("n2");

    nodes.clockAheadBy("n2", Duration.ofDays(3_650));
    RaftGroup node = nodes.start("n2", nodes.together()).node();

    TestNodes.await("n2 takes the time", () -> nodes.alarms("n2").startsWith("clock_wrong: "));
    assertTrue(Duration.between(Instant.now(), node.clock().instant()).abs().compareTo(MINUTE) < 0);
    assertEquals("", nodes.alarms("n1"));
  }

  @Test
  void storeRecoversOnceAllClocksAreCorrected() {
    String leader = nodes.leader();
    Instant wrong = NOW.plus(Duration.ofDays(200));
    NAMES.forEach(name -> nodes.at(name, wrong));
    RaftGroup node = nodes.get(leader).node();
    TestNodes.await("all are wrong", () -> node.clock().instant().equals(wrong));
    write(leader, wrong);
    assertTimeOfAll(wrong);
    NAMES.forEach(name -> nodes.at(name, NOW));
    TestNodes.await("all are right", () -> node.clock().instant().equals(NOW));
    write(leader, NOW);
    assertTimeOfAll(NOW);
    assertEquals(
        1, NAMES.stream().map(name -> nodes.get(name).state().view().hash()).distinct().count());
  }
}
