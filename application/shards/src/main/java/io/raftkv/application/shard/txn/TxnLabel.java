package io.raftkv.application.shard.txn;

import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.label.ChangeId;
import io.raftkv.domain.label.ChangeLabel;
import io.raftkv.domain.shard.Mutation;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The label that each group's history keeps for a transaction over shards.
 *
 * @param label null if some node knows no labels
 */
record TxnLabel(@Nullable ChangeLabel label, @Nullable UUID author) {
  /** Returns what a node knows that completes the transaction of a failed node: only the change. */
  static TxnLabel of(UUID transaction) {
    return new TxnLabel(ChangeLabel.of(ChangeId.ofTransaction(transaction), ""), null);
  }

  /** Returns an id for a new attempt, from which {@link #of} finds the change. */
  UUID transaction(UUID random) {
    return label == null || label.id() == null ? random : label.id().transaction(random);
  }

  /** Returns the request for a step that applies these mutations. */
  ShardRequest.Propose proposal(TwoPhaseCommand step, List<Mutation> mutations) {
    Command.Internal command = new Command.TwoPhaseOp(step);
    return mutations.isEmpty()
        ? new ShardRequest.Propose(command)
        : new ShardRequest.Propose(command, label, author);
  }
}
