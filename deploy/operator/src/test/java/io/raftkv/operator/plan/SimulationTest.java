package io.raftkv.operator.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.operator.api.Specs;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Random edits and faults in the model {@link World}, which checks each step. The operator is away
 * at random times. Faults never destroy the data of a majority, so each run must reach its last
 * spec.
 */
final class SimulationTest {
  private static final int RUNS = Integer.getInteger("raftkv.runs", 300);

  /** The problems that keep a node with sound data from running until the last spec. */
  private static final List<Problem.Kind> HINDRANCES =
      List.of(
          Problem.Kind.UNSCHEDULABLE,
          Problem.Kind.MOUNT,
          Problem.Kind.CRASH,
          Problem.Kind.UNREACHABLE);

  @Test
  void noStepIsHarmfulAndEachRunEndsAtItsSpec() {
    long first = Long.getLong("raftkv.seed", new Random().nextInt(1_000_000_000));
    for (long seed = first; seed < first + RUNS; seed++) {
      World world = new World(seed, "replicas: 3");
      try {
        simulate(world, new Random(seed));
      } catch (AssertionError | RuntimeException failure) {
        List<String> steps = world.taken.stream().map(Step::message).toList();
        throw new AssertionError(
            "-Draftkv.seed="
                + seed
                + " fails after "
                + steps.subList(Math.max(0, steps.size() - 12), steps.size())
                + " with "
                + world.input().timelines(),
            failure);
      }
    }
  }

  private static void simulate(World world, Random random) {
    assertInstanceOf(Step.Idle.class, world.run().action());
    boolean shards = random.nextBoolean();
    for (int i = 0; shards && i < 3; i++) {
      world.serving().shards.add(new TreeSet<>(world.serving().members));
    }
    for (int second = 0; second < 600; second++) {
      if (random.nextInt(50) == 0) {
        world.spec =
            Specs.cluster(
                spec(
                    random,
                    shards,
                    List.of("1.3.0", "v1", "v2", "v3", World.BAD),
                    List.of("", "", "", "/a", "/b", "/bad")));
      }
      if (random.nextInt(15) == 0) {
        harm(world, random);
      }
      for (int steps = random.nextInt(3); steps > 0; steps--) {
        stepAndCheck(world);
      }
      world.tick();
    }
    world.spec = Specs.cluster(spec(random, shards, List.of("v4"), List.of("")));
    world.servers.values().forEach(server -> server.hindrance = null);
    Step last = world.run();
    if (last.message().endsWith(Problem.Kind.DAMAGED.reason())) {
      // Only the version on trial has seen this damage, so the user must decide.
      world.servers.values().stream()
          .filter(server -> server.damaged)
          .forEach(server -> server.requestedAction = Node.RequestedAction.REPLACE);
      last = world.run();
    }
    assertInstanceOf(Step.Idle.class, last.action(), last.message());
    List<String> expected =
        IntStream.range(0, world.spec.replicas())
            .mapToObj(i -> World.name(world.servingNumber(), i))
            .toList();
    assertEquals(expected, List.copyOf(world.serving().members));
    assertEquals(
        expected,
        world.servers.values().stream()
            .filter(server -> server.fingerprint != null || server.claim != Node.Claim.MISSING)
            .map(server -> server.name)
            .toList());
    expected.forEach(
        name ->
            assertEquals(
                World.fingerprint(world.spec, Transport.of(world.spec)),
                world.server(name).fingerprint));
  }

  private static void stepAndCheck(World world) {
    OperatorState.Decommission before = world.state.departure();
    world.step();
    OperatorState.Decommission begun = world.state.departure();
    if (before == null && begun != null && begun.cause() == OperatorState.Cause.LOST) {
      World.Server node = world.server(world.servingNumber(), begun.ordinal());
      boolean sound =
          node.claim == Node.Claim.BOUND
              && world.serving().members.contains(node.name)
              && !node.damaged
              && !node.machineLost;
      assertFalse(
          sound && node.requestedAction != Node.RequestedAction.REPLACE,
          "nobody has given up these data");
    }
  }

  private static String spec(
      Random random, boolean shards, List<String> versions, List<String> backups) {
    return """
    replicas: %d
    version: %s
    replaceAfter: 1m
    restore: {from: '%s', keepOldClaims: 0s}
    tls: {enabled: %b, allowPlain: %b}
    auth: {enabled: %b, allowAnonymous: %b}
    """
        .formatted(
            random.nextInt(shards ? 3 : 1, 8),
            versions.get(random.nextInt(versions.size())),
            backups.get(random.nextInt(backups.size())),
            random.nextBoolean(),
            random.nextInt(4) == 0,
            random.nextBoolean(),
            random.nextInt(4) == 0);
  }

  private static void harm(World world, Random random) {
    List<World.Server> pods =
        world.servers.values().stream()
            .filter(server -> server.fingerprint != null && server.phase == Node.Phase.ACTIVE)
            .toList();
    if (pods.isEmpty()) {
      return;
    }
    World.Server victim = pods.get(random.nextInt(pods.size()));
    World.Raft raft = world.serving();
    Predicate<World.Server> survives =
        other ->
            !other.equals(victim)
                && other.hasData
                && !other.damaged
                && !other.machineLost
                && other.hindrance == null
                && other.claim == Node.Claim.BOUND;
    boolean expendable =
        raft.members.contains(victim.name)
            && Stream.concat(Stream.of(raft.members), raft.shards.stream())
                .allMatch(group -> world.isQuorum(group, survives));
    int fault = random.nextInt(expendable ? 8 : 3);
    victim.running &= fault == 2 || fault == 6;
    switch (fault) {
      case 0 -> victim.since = world.now;
      case 1 -> victim.phase = Node.Phase.STOPPING;
      case 2 -> victim.requestedAction = Node.RequestedAction.RESTART;
      case 3 -> victim.damaged = true;
      case 4 -> victim.machineLost = true;
      case 5 -> {
        victim.phase = Node.Phase.STOPPING;
        victim.claim = Node.Claim.DELETING;
      }
      case 7 -> victim.hindrance = HINDRANCES.get(random.nextInt(HINDRANCES.size()));
      default ->
          victim.requestedAction =
              world.spec.replicas() > 1 ? Node.RequestedAction.REPLACE : Node.RequestedAction.NONE;
    }
    if (victim.requestedAction == Node.RequestedAction.REPLACE && victim.name.endsWith("-0")) {
      victim.requestedAction =
          Node.RequestedAction.NONE; // a cluster that shrinks to this node could not replace it
    }
  }
}
