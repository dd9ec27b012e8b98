package io.raftkv.bootstrap.doctor;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The nodes that run now: the one with this configuration, the one of {@code raft.join_addr}, and
 * the members of {@code raft.initial_cluster}.
 */
interface RunningNodes {
  /**
   * A node that has answered.
   *
   * @param address the node's address
   * @param ahead how far the node's clock is ahead of this machine's, to half a second and the
   *     network's delay
   * @param alarms the codes of the node's alarms
   */
  record Node(String address, Duration ahead, List<String> alarms) {
    public Node {
      alarms = List.copyOf(alarms);
    }
  }

  /** Returns the node that answers at this configuration's own address; empty if none does. */
  Optional<Node> here();

  /** Returns the other nodes that answer, as far as the settings lead to them. */
  List<Node> others();

  /** Returns the shared settings of the running members, by name; none if no node tells them. */
  default Map<String, Map<String, String>> settings() {
    return Map.of();
  }
}
