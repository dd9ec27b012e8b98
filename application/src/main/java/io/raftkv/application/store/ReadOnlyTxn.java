package io.raftkv.application.store;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.txn.OrderedResults;
import io.raftkv.application.txn.OrderedTxnValidator;
import io.raftkv.domain.command.KeyAccess;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.TxnPath;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.state.StateMachine;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Ordered transactions that write nothing. They need no entry in the log, because all their parts
 * see the state at one revision.
 */
final class ReadOnlyTxn {
  private ReadOnlyTxn() {}

  /** Runs a transaction as soon as this node can read. */
  static CompletableFuture<OrderedTxnReply> reply(
      ReplicatedStore store, StateMachine stateMachine, OrderedTransaction transaction) {
    TxnTree conditions = OrderedTxnValidator.tree(transaction);
    CompletableFuture<ReadBarrier.Reached> barrier =
        transaction.isStale()
            ? store.whenReadable(ReadConsistency.STALE)
            : store.whenReadable(ReadConsistency.LINEARIZABLE).thenApply(store::atPrimary);
    return barrier.thenCompose(
        reached ->
            reached.refusal() == null
                ? OrderedResults.collect(
                    most -> read(stateMachine, transaction, conditions, most, store.responseKeys()),
                    store.pool())
                : CompletableFuture.completedFuture(
                    new OrderedTxnReply.Failed(new WriteReply.Refused(reached.refusal()))));
  }

  /** Returns whether the group serves all keys of the transaction, and none has an intent. */
  private static boolean isFree(ShardOwnership ownership, OrderedTransaction transaction) {
    List<KeyRange> ranges = transaction.accesses().map(KeyAccess::range).toList();
    return ownership.owns(ranges) && ownership.intents().pending(ranges).isEmpty();
  }

  private static @Nullable OrderedTxnReply read(
      StateMachine stateMachine,
      OrderedTransaction transaction,
      TxnTree conditions,
      int visitsAtMost,
      int keysMax) {
    while (true) {
      AppliedState view = stateMachine.view();
      KeySpace keySpace = stateMachine.keySpace(); // read after the view: an install may replace it
      if (!stateMachine.ownership().isUndivided()) {
        if (!isFree(stateMachine.ownership(), transaction)) {
          return new OrderedTxnReply.Failed(new WriteReply.Refused(Refusal.MOVED));
        }
        if (stateMachine.view().revision() != view.revision()) {
          continue; // an intent may have been resolved meanwhile
        }
      }
      TxnPath path = TxnPath.of(conditions, keySpace, view.revision(), visitsAtMost);
      if (path.hasTooManyKeys()) {
        return null;
      }
      Outcome.OrderedTxnApplied chosen =
          new Outcome.OrderedTxnApplied(view.revision(), path.decisions(), List.of());

      OrderedTxnReply reply =
          OrderedResults.of(transaction, chosen, keySpace, visitsAtMost, keysMax);
      if (keySpace.floor() <= view.revision()) {
        return reply instanceof OrderedTxnReply.Unread // since the values are too large
            ? new OrderedTxnReply.Failed(new WriteReply.Applied(new Outcome.TooManyKeys()))
            : reply;
      }
      // Compaction has passed this view, so a newer view exists already.
    }
  }
}
