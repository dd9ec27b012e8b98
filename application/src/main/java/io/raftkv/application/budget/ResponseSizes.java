package io.raftkv.application.budget;

import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.List;

/**
 * The memory that responses take at most, in bytes, as {@link ResponseBudget#bytesOf} counts it.
 */
public final class ResponseSizes {
  private ResponseSizes() {}

  /** Returns the size of the response to a read of one key. */
  public static long of(ReadReply reply) {
    return reply instanceof ReadReply.Found found ? found.versioned().value().size() : 0;
  }

  /** Returns the size of the response to a deletion. */
  public static long of(RangeDeletionReply reply) {
    return reply instanceof RangeDeletionReply.Done done
        ? ResponseBudget.bytesOf(done.previous(), true)
        : 0;
  }

  /** Returns the size of the response to a transaction. */
  public static long of(Transaction transaction, TxnReply reply) {
    if (!(reply instanceof TxnReply.Done done)) {
      return 0;
    }
    long bytes = 0;
    List<Transaction.Operation> chosen = transaction.chosen(done.succeeded());
    for (int i = 0; i < chosen.size(); i++) {
      if (done.results().get(i) instanceof TxnReply.Result.Read(VersionedValue found)
          && found != null) {
        bytes += ResponseBudget.bytesOf(new KeyEntry(chosen.get(i).key(), found), true);
      }
    }
    return bytes;
  }

  /** Returns the size of the response to an ordered transaction. */
  public static long of(OrderedTxnReply reply) {
    return reply instanceof OrderedTxnReply.Done done ? of(done.chosen()) : 0;
  }

  private static long of(OrderedTxnReply.Chosen chosen) {
    long bytes = 0;
    for (OrderedTxnReply.Result result : chosen.results()) {
      if (result instanceof OrderedTxnReply.Result.Read read) {
        bytes += ResponseBudget.bytesOf(read.entries(), true);
      } else if (result instanceof OrderedTxnReply.Result.Nested nested) {
        bytes += of(nested.chosen());
      }
    }
    return bytes;
  }
}
