package io.raftkv.application.txn;

import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.api.kv.Transaction.Operation;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects the results of a transaction that has been applied. The reads use the revision that the
 * transaction left, so later writes do not affect them.
 */
public final class TxnResults {
  /** The greatest size of all values together, in bytes. A single value may be larger. */
  static final long READ_BYTES_MAX = 3L << 20;

  private final List<Operation> operations;
  private final Outcome.TxnApplied applied;

  public TxnResults(Transaction transaction, Outcome.TxnApplied applied) {
    this.operations = transaction.chosen(applied.succeeded());
    this.applied = applied;
  }

  /** Returns the number of keys to read. */
  public int reads() {
    return operations.size() - applied.effects().size();
  }

  private TxnReply unread(String reason) {
    return new TxnReply.Unread(applied.revision(), reason);
  }

  /** Collects the results from keys that have the transaction; null if there are none to be had. */
  public TxnReply reply(@Nullable KeySpace keySpace) {
    return reply(keySpace, READ_BYTES_MAX, (keys, revision) -> keys.floor() <= revision);
  }

  /** Collects the results of a transaction that {@link ReadPreview} has let pass. */
  public TxnReply reply(TxnReads reads, ReadBarrier.Reached reached) {
    boolean wrote =
        applied.effects().stream().anyMatch(effect -> effect.version() > 0 || effect.existed());
    return reply(
        reads.keySpace(reached, applied.revision(), wrote),
        READ_BYTES_MAX + ReadPreview.GROWTH_BYTES,
        reads::isComplete);
  }

  private TxnReply reply(
      @Nullable KeySpace keySpace, long bytesAtMost, BiPredicate<KeySpace, Long> isComplete) {
    long bytes = 0;
    List<TxnReply.Result> results = new ArrayList<>(operations.size());
    Iterator<Outcome.Effect> effects = applied.effects().iterator();
    for (Operation operation : operations) {
      switch (operation) {
        case Operation.Write(Command.Put _) ->
            results.add(new TxnReply.Result.Put(effects.next().version()));
        case Operation.Write(Command.Delete _) ->
            results.add(new TxnReply.Result.Deleted(effects.next().existed()));
        case Operation.Read(Key key) -> {
          VersionedValue newest = keySpace == null ? null : keySpace.newest(key);
          VersionedValue then = newest == null ? null : newest.at(applied.revision());
          if (keySpace == null || !isComplete.test(keySpace, applied.revision())) {
            return unread("a read failed; read the keys again");
          }
          VersionedValue found = then == null || then.isTombstone() ? null : then;
          bytes += found == null ? 0 : found.value().size();
          if (found != null && bytes > bytesAtMost && bytes > found.value().size()) {
            return unread("they have more than " + bytesAtMost + " bytes; read the keys again");
          }
          results.add(new TxnReply.Result.Read(found));
        }
      }
    }
    return new TxnReply.Done(applied.revision(), applied.succeeded(), results);
  }
}
