package io.raftkv.application.shard.txn;

import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.application.txn.OrderedResults;
import io.raftkv.application.txn.OrderedTxnValidator;
import io.raftkv.application.txn.TxnResults;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.mvcc.KeySpace;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds the commands and replies of transactions that span several groups. */
public final class TxnReplies {
  private TxnReplies() {}

  /** Returns why the transaction is not valid, or null if it is. */
  public static OrderedTxnReply.@Nullable InvalidReason validate(OrderedTransaction transaction) {
    return OrderedTxnValidator.validate(transaction);
  }

  /** Returns the command of a valid transaction. */
  public static Command command(OrderedTransaction transaction) {
    return new Command.OrderedTxn(
        OrderedTxnValidator.tree(transaction), OrderedTransaction.KEYS_MAX);
  }

  /**
   * Returns the results of a transaction.
   *
   * @param keys the keys before and after the transaction; null if they are no longer known
   */
  public static TxnReply reply(
      Transaction transaction, Outcome.TxnApplied applied, @Nullable KeySpace keys) {
    return new TxnResults(transaction, applied).reply(keys);
  }

  /** Returns the results of an ordered transaction in the same way, up to so many keys. */
  public static OrderedTxnReply reply(
      OrderedTransaction transaction,
      Outcome.OrderedTxnApplied applied,
      @Nullable KeySpace keys,
      int keysMax) {
    return Objects.requireNonNull(
        OrderedResults.of(transaction, applied, keys, Integer.MAX_VALUE, keysMax));
  }
}
