package io.raftkv.system.chaos;

import java.util.EnumSet;
import java.util.Set;

/** The faults that tests cause in a cluster, one at a time. */
enum Fault {
  /** Kills a random node with SIGKILL and starts it again. */
  KILL_ONE(Needs.PROCESS),
  /** Kills all nodes at once and starts them again in random order. */
  KILL_ALL(Needs.PROCESS),
  /** Pauses a random node with SIGSTOP. */
  PAUSE_ONE(Needs.PROCESS),
  /** Stops a random node with SIGTERM and starts it again. */
  STOP_ONE(Needs.PROCESS),
  /** Takes a snapshot at a random node. */
  SNAPSHOT(Needs.PROCESS),
  /** Kills the leader and starts it again. */
  KILL_LEADER(Needs.CLUSTER),
  /** Pauses the leader for up to several election timeouts. */
  PAUSE_LEADER(Needs.CLUSTER),
  /** Transfers the leadership to a named node. */
  TRANSFER(Needs.CLUSTER),
  /** Makes the leader step down. */
  STEP_DOWN(Needs.CLUSTER),
  /** Removes a node, deletes its data, and lets it join again. */
  REPLACE(Needs.CLUSTER),
  /** Damages the last entry in a node's log while the node is down. */
  DAMAGE_END(Needs.CLUSTER),
  /** Deletes the newest segment of a node's log while the node is down. */
  LOSE_SEGMENT(Needs.CLUSTER),
  /** Replaces a node's data with an older copy. */
  PUT_BACK(Needs.CLUSTER),
  /** Cuts a random node off from the others. */
  ISOLATE_ONE(Needs.CUTS),
  /** Cuts the leader off from the others. */
  ISOLATE_LEADER(Needs.CUTS),
  /** Loses everything that the leader sends. */
  MUTE_LEADER(Needs.CUTS),
  /** Loses everything that is sent to the leader. */
  DEAFEN_LEADER(Needs.CUTS),
  /** Cuts two nodes off from each other, but not from a third one. */
  CUT_PAIR(Needs.CUTS),
  /** Cuts off the leader several times in a row, for short times. */
  FLAP(Needs.CUTS);

  /** The requirements of a fault, each of which includes the one before. */
  private enum Needs {
    PROCESS,
    CLUSTER,
    CUTS
  }

  private final Needs needs;

  Fault(Needs needs) {
    this.needs = needs;
  }

  /** Returns the faults for a standalone server. */
  static Set<Fault> ofOneNode() {
    return with(Needs.PROCESS);
  }

  /** Returns the faults for a cluster on loopback. */
  static Set<Fault> ofCluster() {
    return with(Needs.CLUSTER);
  }

  private static Set<Fault> with(Needs most) {
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    for (Fault fault : values()) {
      if (fault.needs.compareTo(most) <= 0) {
        faults.add(fault);
      }
    }
    return faults;
  }

  /**
   * Returns the faults with these names, separated by commas, or {@code all} if there are no names.
   */
  static Set<Fault> named(String names, Set<Fault> all) {
    Set<Fault> named = EnumSet.noneOf(Fault.class);
    for (String name : names.split(",", -1)) {
      if (!name.isEmpty()) {
        named.add(valueOf(name));
      }
    }
    return named.isEmpty() ? all : named;
  }

  /** Returns the faults for a cluster in network namespaces. */
  static Set<Fault> ofNetwork() {
    return EnumSet.allOf(Fault.class);
  }
}
