package io.raftkv.application.store;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.application.txn.OrderedResults;
import io.raftkv.application.txn.OrderedTxnValidator;
import io.raftkv.application.txn.ReadPreview;
import io.raftkv.application.txn.TxnReads;
import io.raftkv.application.txn.TxnResults;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.state.StateMachine;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs one transaction through the log, from its check to its results. */
record TxnWrites(
    ReplicatedStore store,
    StateMachine state,
    RequestCounts counts,
    @Nullable AuthContext authContext,
    @Nullable RequestId id) {

  private ReadPreview preview() {
    return new ReadPreview(
        () -> store.whenReadable(ReadConsistency.LINEARIZABLE),
        state,
        () -> id != null && state.recall(authContext, id) != null,
        store.responseKeys(),
        store.pool());
  }

  CompletableFuture<TxnReply> run(Transaction transaction) {
    if (transaction.readKeysAtMost() == 0) {
      return submit(transaction, new TxnReads(state, transaction::reads));
    }
    return preview()
        .rejectionReason(transaction)
        .thenCompose(
            why -> {
              TxnReads reads = new TxnReads(state, transaction::reads);
              return why.isPresent()
                  ? CompletableFuture.completedFuture(new TxnReply.Failed(why.get()))
                  : reads.keepingHistory(() -> submit(transaction, reads));
            });
  }

  private CompletableFuture<TxnReply> submit(Transaction transaction, TxnReads reads) {
    Command.Txn command = reads.namedIn(transaction.command());
    return store
        .submit(command, id)
        .thenCompose(
            reply -> {
              if (reply instanceof WriteReply.Applied(Outcome.TxnApplied applied)) {
                counts.add(applied.succeeded() ? command.then() : command.otherwise());
                TxnResults results = new TxnResults(transaction, applied);
                counts.gets.add(results.reads());
                return results.reads() == 0
                    ? CompletableFuture.completedFuture(results.reply(null))
                    : store.whenApplied().thenApply(reached -> results.reply(reads, reached));
              }
              return CompletableFuture.completedFuture(new TxnReply.Failed(reply));
            });
  }

  CompletableFuture<OrderedTxnReply> run(OrderedTransaction transaction) {
    if (transaction.readKeysAtMost() == 0) {
      return submit(transaction, new TxnReads(state, transaction::reads));
    }
    return preview()
        .rejectionReason(transaction)
        .thenCompose(
            why -> {
              TxnReads reads = new TxnReads(state, transaction::reads);
              return why.isPresent()
                  ? CompletableFuture.completedFuture(new OrderedTxnReply.Failed(why.get()))
                  : reads.keepingHistory(() -> submit(transaction, reads));
            });
  }

  private CompletableFuture<OrderedTxnReply> submit(
      OrderedTransaction transaction, TxnReads reads) {
    TxnTree tree = reads.namedIn(OrderedTxnValidator.tree(transaction));
    int keysAtMost = tree.comparesRanges() ? OrderedTransaction.KEYS_MAX : Integer.MAX_VALUE;
    return store
        .submit(new Command.OrderedTxn(tree, keysAtMost), id)
        .thenCompose(
            reply -> {
              if (reply instanceof WriteReply.Applied(Outcome.OrderedTxnApplied applied)) {
                counts.add(tree, applied);
                return OrderedResults.reply(
                    store::whenApplied,
                    reads,
                    transaction,
                    applied,
                    store.responseKeys(),
                    store.pool());
              }
              return CompletableFuture.completedFuture(new OrderedTxnReply.Failed(reply));
            });
  }
}
