package io.raftkv.adapters.raft.options;

import java.util.Map;

/** The way in which a node without data gets into its cluster. Nodes with data ignore it. */
public sealed interface StartMode {
  /**
   * The node creates a cluster together with the other listed nodes. All of them start with the
   * same list, in any order.
   *
   * @param members the address at which peers reach each node, by the node's name; this node is
   *     listed too
   * @param rejoins whether a node that has lost its data joins again as a new member if the other
   *     nodes still know it. If false, such a node refuses to start. A cluster is created only once
   *     all listed nodes answer and none of them knows an existing cluster.
   * @param name keeps clusters with the same members apart; may be empty. With a name, the node
   *     waits while another cluster runs at the listed addresses; without, it refuses to start
   */
  record CreateTogether(Map<String, String> members, boolean rejoins, String name)
      implements StartMode {
    public CreateTogether {
      members = Map.copyOf(members);
    }

    public CreateTogether(Map<String, String> members, boolean rejoins) {
      this(members, rejoins, "");
    }

    /** Creates a mode in which a node that has lost its data refuses to start. */
    public CreateTogether(Map<String, String> members) {
      this(members, false);
    }
  }

  /**
   * The node creates a cluster of its own, which other nodes can join later.
   *
   * @param listensFirst whether a node without data first waits for reports of other nodes. It then
   *     refuses to start if it is a member of their cluster, and has only lost its disk
   */
  record CreateAlone(boolean listensFirst) implements StartMode {}

  /** The node waits until an existing cluster admits it as a member. */
  record Join() implements StartMode {}

  /** The node must have data; without data it refuses to start. */
  record ExistingDataOnly() implements StartMode {}
}
