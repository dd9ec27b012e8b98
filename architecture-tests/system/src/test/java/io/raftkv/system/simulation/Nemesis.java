package io.raftkv.system.simulation;

import io.raftkv.adapters.raft.rpc.PeerLoss;
import io.raftkv.system.harness.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Causes random faults, which overlap and end by themselves. For one thread. */
final class Nemesis {
  private static final int FAULT_MILLIS_MAX = 500;
  private static final Duration ELECTION_TIME = Duration.ofMillis(300);
  private static final Duration TIME_TO_REACH_HOLD = Duration.ofMillis(15);

  private final List<SimulatedNode> nodes;
  private final SimulatedNetwork network;
  private final Trace trace;
  private final Random random;

  Nemesis(List<SimulatedNode> nodes, SimulatedNetwork network, Trace trace, Random random) {
    this.nodes = nodes;
    this.network = network;
    this.trace = trace;
    this.random = random;
  }

  /**
   * Causes the fault at the leader, or at any node. Most faults come while a follower is held
   * within a sync or an append, since those steps are otherwise too short to be hit.
   */
  void cause(Fault fault) throws IOException {
    SimulatedNode any = nodes.get(random.nextInt(nodes.size()));
    SimulatedNode leader = nodes.stream().filter(SimulatedNode::leads).findFirst().orElse(any);
    if (random.nextInt(3) > 0) {
      Fault hold = random.nextBoolean() ? Fault.HOLD_SYNCS : Fault.HOLD_APPENDS;
      begin(hold, anyOtherThan(leader));
      Await.pass(TIME_TO_REACH_HOLD);
    }
    begin(fault, random.nextBoolean() ? leader : any);
  }

  private void begin(Fault fault, SimulatedNode victim) throws IOException {
    SimulatedNode other = anyOtherThan(victim);
    Duration time =
        Duration.ofMillis(random.nextInt(FAULT_MILLIS_MAX))
            .plus(fault == Fault.HOLD_APPENDS ? ELECTION_TIME : Duration.ZERO);
    trace.count(Event.FAULT);
    trace.add(fault + " at " + victim + " for " + time.toMillis() + " ms");
    switch (fault) {
      case ISOLATE -> onAllLinks(victim, Link::partition, time);
      case BLOCK_INCOMING ->
          othersThan(victim).forEach(from -> network.link(from, victim).partition().begin(time));
      case BLOCK_OUTGOING ->
          othersThan(victim).forEach(to -> network.link(victim, to).partition().begin(time));
      case CUT_LINK -> onLinks(victim, other, Link::partition, time);
      case DROP_FRAMES -> onAllLinks(victim, Link::drops, time);
      case REPEAT_FRAMES -> onAllLinks(victim, Link::repeats, time);
      case DELAY_FRAMES -> onAllLinks(victim, Link::delays, time);
      case RESET_CONNECTIONS -> {
        network.reset(connection -> connection.connects(victim));
        reportLoss(victim);
      }
      case HOLD_SYNCS -> victim.disk().syncs().begin(time);
      case HOLD_APPENDS -> victim.appends().begin(time);
      case TRANSFER_LEADERSHIP -> transfer(victim.running(), other.name());
      case CUT_POWER -> {
        victim.cutPower();
        reportLoss(victim);
      }
      case CUT_POWER_OF_ALL -> {
        for (SimulatedNode node : nodes) {
          node.cutPower();
        }
      }
    }
  }

  /** Starts early elections, whether or not the node is alive. Its proxy's port never closes. */
  private void reportLoss(SimulatedNode victim) {
    String address = Objects.requireNonNull(network.addresses().get(victim.name()));
    for (SimulatedNode other : othersThan(victim)) {
      SimulatedNode.Running running = other.running();
      if (running != null) {
        running.network().groups().peerLost(address, PeerLoss.ENDED);
      }
    }
  }

  private List<SimulatedNode> othersThan(SimulatedNode node) {
    return nodes.stream().filter(other -> !other.equals(node)).toList();
  }

  private SimulatedNode anyOtherThan(SimulatedNode node) {
    return othersThan(node).get(random.nextInt(nodes.size() - 1));
  }

  private void onAllLinks(SimulatedNode victim, Function<Link, Hold> fault, Duration time) {
    othersThan(victim).forEach(other -> onLinks(victim, other, fault, time));
  }

  private void onLinks(
      SimulatedNode victim, SimulatedNode other, Function<Link, Hold> fault, Duration time) {
    fault.apply(network.link(victim, other)).begin(time);
    fault.apply(network.link(other, victim)).begin(time);
  }

  private static void transfer(SimulatedNode.@Nullable Running from, String to) {
    if (from != null) {
      var _ = from.group().cluster().transfer(to);
    }
  }

  /**
   * Ends all faults. Mostly the connections that have lost frames are reset, as TCP would do. Else
   * a leader needs three seconds to notice the loss.
   */
  void heal() {
    boolean resetsAll = random.nextInt(3) == 0;
    boolean resetsLossy = random.nextInt(8) > 0;
    trace.add("all faults end" + (resetsAll ? ", and all connections are reset" : ""));
    network.reset(_ -> resetsAll);
    network.heal();
    network.reset(connection -> resetsLossy && connection.hasDropped());
    for (SimulatedNode node : nodes) {
      node.disk().syncs().end();
      node.appends().end();
    }
  }
}
