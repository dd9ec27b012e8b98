package io.raftkv.simulation.cluster;

import io.raftkv.application.shard.txn.IntentResolver;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.log.SimulatedGroup;
import io.raftkv.simulation.model.SimulatedUser;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Causes the faults of a run: at random times, and right after the steps of transfers and
 * transactions, where they hurt most. Each fault ends by itself.
 */
public final class FaultInjector {
  /** The time after which a request to remove a node has taken effect, or never will. */
  private static final Duration REMOVAL_MAX = Duration.ofSeconds(15);

  private final SimulatedCluster cluster;
  private final Simulator simulator;
  private final SeededRandom random;
  private final List<Fault> faults;
  private boolean isActive;
  private long removalNanos = -1;

  public FaultInjector(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.simulator = cluster.simulator();
    this.random = simulator.random();
    this.faults = cluster.settings().faults();
  }

  public void start() {
    isActive = !faults.isEmpty();
    scheduleNext();
    simulator.every(Duration.ofSeconds(3), this::replaceRemovedNodes);
  }

  private void scheduleNext() {
    simulator.after(
        Duration.ofMillis(random.between(1, cluster.settings().faultPauseMillis())),
        () -> {
          if (isActive) {
            Node leader = cluster.node(random.pick(cluster.groups()).leaderName());
            inject(leader != null && random.nextBoolean() ? leader : random.pick(cluster.nodes()));
            scheduleNext();
          }
        });
  }

  /** Lets a fault hit the leader of a group soon, with this probability. */
  public void perhapsHit(long group, double probability) {
    Node leader = cluster.node(cluster.group(group).leaderName());
    if (isActive && leader != null && random.chance(probability)) {
      simulator.after(random.millis(0.01, 5), () -> inject(leader));
    }
  }

  /** Pauses any node for longer than a transaction may take, with this probability. */
  void perhapsStallCoordinator(double probability) {
    if (isActive && faults.contains(Fault.PAUSE) && random.chance(probability)) {
      Node node = random.pick(cluster.nodes());
      simulator.trace().cluster(() -> "fault PAUSE at " + node.name() + " during a transaction");
      pause(node, IntentResolver.ABANDONED.plusSeconds(2));
    }
  }

  /** Ends all faults, and causes no more. */
  public void stop() {
    isActive = false;
    simulator.trace().cluster(() -> "the faults end");
    cluster.network().reconnect();
    cluster.network().disturb(0, 0);
    for (Node node : cluster.nodes()) {
      node.setClockError(0);
      node.disk().slowDown(Duration.ZERO);
      node.start();
    }
    cluster.servers().forEach(server -> server.process().resume());
  }

  private void inject(Node node) {
    if (!isActive) {
      return;
    }
    Fault fault = random.pick(faults);
    Duration time = random.millis(100, 12_000);
    simulator
        .trace()
        .cluster(() -> "fault " + fault + " at " + node.name() + " for " + time.toMillis() + " ms");
    switch (fault) {
      case CRASH -> crash(node, time);
      case CRASH_OF_ALL -> {
        simulator.count(RareEvent.CRASH_OF_ALL);
        cluster.nodes().forEach(each -> crash(each, random.millis(10, 1_000)));
      }
      case PAUSE -> pause(node, time);
      case ISOLATION -> partition(List.of(node), true, time);
      case PARTITION -> partition(someWith(node), true, time);
      case ONE_WAY_PARTITION -> partition(someWith(node), false, time);
      case LOSSY_NETWORK -> disturb(random.nextDouble(0.1), 0, time);
      case SLOW_NETWORK -> disturb(0, random.nextDouble(0.2), time);
      case SLOW_NODE -> slowDown(node, time);
      case LOW_DISK ->
          Optional.ofNullable(node.server()).ifPresent(server -> server.values().fill());
      case NEW_LEADER ->
          cluster.groups().stream()
              .filter(group -> node.name().equals(group.leaderName()))
              .forEach(SimulatedGroup::electAnother);
      case CLOCK_JUMP -> jumpClock(node);
      case CLOCK_OFF_BY_HOURS -> setWrongClock(node);
      case WIPE -> wipe(node, time);
      case REMOVAL -> remove(node);
    }
  }

  private void crash(Node node, Duration time) {
    simulator.count(RareEvent.CRASH);
    node.crash();
    simulator.after(
        time,
        () -> {
          simulator.trace().cluster(() -> node.name() + " starts");
          node.start();
          if (isActive && random.chance(0.3)) {
            slowDown(node, random.millis(500, 5_000)); // it has a long log to apply
          }
        });
  }

  private void pause(Node node, Duration time) {
    Server server = node.server();
    if (server != null) {
      simulator.count(RareEvent.PAUSE);
      server.process().pause();
      simulator.after(time, server.process()::resume);
    }
  }

  private List<Node> someWith(Node node) {
    return cluster.nodes().stream()
        .filter(other -> other.equals(node) || random.chance(0.3))
        .toList();
  }

  private void partition(List<Node> side, boolean isMutual, Duration time) {
    simulator.count(isMutual ? RareEvent.PARTITION : RareEvent.ONE_WAY_PARTITION);
    boolean cutsOutgoing = random.nextBoolean();
    for (Node inside : side) {
      for (Node outside : cluster.nodes()) {
        if (!side.contains(outside) && (isMutual || cutsOutgoing)) {
          cluster.network().cut(inside.name(), outside.name());
        }
        if (!side.contains(outside) && (isMutual || !cutsOutgoing)) {
          cluster.network().cut(outside.name(), inside.name());
        }
      }
    }
    simulator.after(time, cluster.network()::reconnect);
  }

  private void disturb(double lost, double late, Duration time) {
    cluster.network().disturb(lost, late);
    simulator.after(time, () -> cluster.network().disturb(0, 0));
  }

  private void slowDown(Node node, Duration time) {
    node.disk().slowDown(random.millis(10, 3_000));
    simulator.after(time, () -> node.disk().slowDown(Duration.ZERO));
  }

  private void jumpClock(Node node) {
    if (!isOffByHours(node)) {
      simulator.count(RareEvent.CLOCK_JUMP);
      node.setClockError(random.between(-2_000, 2_000));
    }
  }

  /** Lets one node at most start or go on with a clock that the others must contradict. */
  private void setWrongClock(Node node) {
    if (cluster.nodes().stream().noneMatch(FaultInjector::isOffByHours)) {
      simulator.count(RareEvent.CLOCK_OFF_BY_HOURS);
      if (random.nextBoolean()) {
        crash(node, Duration.ofMillis(100));
      }
      long hours = random.oneOf(2, 24, 87_600);
      node.setClockError(Duration.ofHours(random.nextBoolean() ? hours : -hours).toMillis());
    }
  }

  private static boolean isOffByHours(Node node) {
    return Math.abs(node.clockErrorMillis()) > CommandBatch.CLOCKS_APART_MILLIS;
  }

  /** Empties the node's disk, unless that would lose a group. */
  private void wipe(Node node, Duration time) {
    if (cluster.groups().stream().allMatch(group -> canLose(group, node))) {
      simulator.count(RareEvent.NODE_WIPED);
      simulator.trace().cluster(() -> node.name() + " is wiped");
      crash(node, time);
      node.disk().wipe();
    }
  }

  /** A removed node counts as lost, since it does not start again. */
  private boolean canLose(SimulatedGroup group, Node node) {
    List<String> present = cluster.group(0).members();
    return group.canLose(node.name())
        && (!group.members().contains(node.name())
            || !present.contains(node.name())
            || (!mayBeRemoving() && present.containsAll(group.members())));
  }

  /** Removes a node as the manual says: only while no group lacks a replica. */
  private void remove(Node node) {
    List<String> present = cluster.group(0).members();
    if (present.size() - cluster.learners().size() > 3
        && !cluster.servers().isEmpty()
        && !mayBeRemoving()
        && cluster.groups().stream()
            .allMatch(
                group -> group.canLose(node.name()) && present.containsAll(group.members()))) {
      Server server = random.pick(cluster.servers());
      removalNanos = simulator.nanos();
      var _ =
          server.serve(
              SimulatedUser.ADMIN,
              Action.MANAGE_CLUSTER,
              () -> "a removal",
              _ -> server.members().remove(node.name()));
    }
  }

  private boolean mayBeRemoving() {
    return removalNanos >= 0 && !simulator.hasPassed(REMOVAL_MAX, removalNanos);
  }

  /** Gives removed nodes a new disk, as an operator would, so that they can join again. */
  private void replaceRemovedNodes() {
    for (Node node : cluster.nodes()) {
      if (node.disk().isRemovedFromCluster() && (!isActive || random.chance(0.3))) {
        simulator.count(RareEvent.NODE_REMOVED);
        wipe(node, Duration.ofMillis(100));
      }
    }
  }
}
