package io.raftkv.simulation.cluster;

import io.raftkv.application.clock.StoreClock;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.engine.Simulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Plays faults of wall clocks and monotonic clocks, at starts, and with members down. It also says
 * when a case is under way in which no store can keep a promise; ADR 22 lists those.
 */
final class ClockFaults {
  /** The time after a pause in which a machine has not yet heard that it was paused. */
  private static final long UNAWARE_MILLIS = StoreClock.PRECISION.toMillis() + 1_000;

  private final SimulatedCluster cluster;
  private final SimulatedProcess client;
  private final Simulator simulator;
  private final SeededRandom random;
  private final List<String> story = new ArrayList<>();
  private final Map<String, Long> unawareUntil = new HashMap<>();
  private boolean areAllLate;

  enum Kind {
    /** One wall clock jumps, and is corrected. */
    JUMP,
    /** One machine boots with a wrong time after a power cut. */
    WRONG_BOOT,
    /** Both clocks of one machine stand still, with its processes. */
    MACHINE_PAUSE,
    /** All machines boot with the time at which the power was cut. */
    LATE_BOOT_OF_ALL
  }

  ClockFaults(SimulatedCluster cluster, SimulatedProcess client) {
    this.cluster = cluster;
    this.client = client;
    simulator = cluster.simulator();
    random = simulator.random();
  }

  /** Plays one fault to its end. Blocks. */
  Kind playOne() {
    List<Node> nodes = new ArrayList<>(cluster.nodes());
    Collections.rotate(nodes, random.between(0, nodes.size()));
    Kind kind =
        nodes.size() == 1
            ? random.pick(List.of(Kind.JUMP, Kind.LATE_BOOT_OF_ALL))
            : random.pick(List.of(Kind.values()));
    Node wrong = nodes.getFirst();
    List<Node> down = nodes.subList(1, random.nextBoolean() ? 1 + nodes.size() / 2 : 1);
    note(
        kind
            + " at "
            + wrong.name()
            + ", with "
            + down.stream().map(Node::name).toList()
            + " down");
    down.forEach(Node::crash);
    switch (kind) {
      case JUMP -> setError(wrong, error());
      case WRONG_BOOT -> bootWrong(wrong, down);
      case MACHINE_PAUSE -> pause(wrong);
      case LATE_BOOT_OF_ALL -> bootAllLate(down);
    }
    List<Runnable> repairs = new ArrayList<>();
    repairs.add(this::correctAll);
    repairs.add(() -> down.forEach(Node::start));
    Collections.rotate(repairs, random.between(0, 2));
    for (Runnable repair : repairs) {
      client.sleep(random.millis(1_000, 60_000));
      repair.run();
      note("a repair");
    }
    // A majority's jump must last until the store follows it.
    client.sleep(
        kind == Kind.LATE_BOOT_OF_ALL
            ? StoreClock.LASTING.plusSeconds(20)
            : Duration.ofSeconds(20));
    return kind;
  }

  private long error() {
    long seconds = random.oneOf(8, 40, 3 * 3_600, 10 * 365 * 86_400);
    return (random.nextBoolean() ? seconds : -seconds) * 1_000;
  }

  private void setError(Node node, long millis) {
    note("the clock of " + node.name() + " is ahead by " + millis + " ms");
    node.setClockError(millis);
  }

  private void correctAll() {
    cluster.nodes().forEach(node -> node.setClockError(0));
    simulator.after(Duration.ofSeconds(2), () -> areAllLate = false);
  }

  private long cutPower() {
    cluster.nodes().forEach(Node::crash);
    Duration outage = random.millis(10_000, 900_000);
    client.sleep(outage);
    return outage.toMillis();
  }

  private void bootWrong(Node wrong, List<Node> down) {
    long outage = cutPower();
    setError(wrong, random.nextBoolean() ? -outage : error());
    bootAllBut(down);
  }

  private void bootAllLate(List<Node> down) {
    long outage = cutPower();
    areAllLate = true;
    cluster.nodes().forEach(node -> setError(node, -outage));
    bootAllBut(down);
  }

  private void bootAllBut(List<Node> down) {
    for (Node node : cluster.nodes()) {
      if (!down.contains(node)) {
        simulator.after(random.millis(1, 3_000), node::start);
      }
    }
  }

  private void pause(Node node) {
    SimulatedProcess process = Objects.requireNonNull(node.server()).process();
    unawareUntil.put(node.name(), Long.MAX_VALUE);
    process.standStill();
    client.sleep(random.millis(8_000, 400_000));
    process.resume();
    note(node.name() + " resumes");
    unawareUntil.put(node.name(), simulator.millis() + UNAWARE_MILLIS);
  }

  /** Returns whether the node's machine is paused, or cannot know yet that it was. */
  boolean isUnaware(Server server) {
    return simulator.millis() <= unawareUntil.getOrDefault(server.name(), Long.MIN_VALUE);
  }

  /** Returns whether all clocks agree on a time that has passed. */
  boolean areAllLate() {
    return areAllLate;
  }

  private void note(String text) {
    story.add(simulator.millis() + ": " + text);
  }

  String story() {
    return cluster.nodes().size() + " nodes\n" + String.join("\n", story);
  }
}
