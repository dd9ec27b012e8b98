package io.raftkv.system.simulation;

import java.util.List;

/**
 * The faults of the frames that travel from one node to another. A partition holds all frames, in
 * their order. The other faults affect only Raft's own messages, since the others rely on TCP.
 */
record Link(Hold partition, Hold drops, Hold repeats, Hold delays) {
  Link() {
    this(new Hold(), new Hold(), new Hold(), new Hold());
  }

  void heal() {
    List.of(partition, drops, repeats, delays).forEach(Hold::end);
  }
}
