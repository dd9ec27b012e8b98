package io.raftkv.adapters.raft.replica;

import io.raftkv.domain.command.Outcome;
import java.util.List;

/** The result of a batch that was submitted to the replica of this node. */
public sealed interface Submitted {
  /** A quorum has committed the batch, and this node has applied it at the index. */
  record Applied(long index, List<Outcome> outcomes) implements Submitted {
    public Applied {
      outcomes = List.copyOf(outcomes);
    }
  }

  /** This node does not lead, and the batch will never be applied. Another node may accept it. */
  record NotLeader() implements Submitted {}

  /** Too many batches are under way. This one was not accepted. */
  record Overloaded() implements Submitted {}

  /** The batch was in this node's log. It may be committed, or become so, or not. */
  record Unknown(String reason) implements Submitted {}
}
