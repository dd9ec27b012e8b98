package io.raftkv.application.fairness;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.load.Subject;
import io.raftkv.application.namespace.Namespace;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The bytes and keys that a call to the store names, as far as they are known before it runs. One
 * thread fills it.
 */
final class Demand {
  /** The objects of one parsed operation, in the API's message and in the store's request. */
  private static final int OPERATION_BYTES = 320;

  private final @Nullable Key root;
  private final Fairness fairness;
  private long bytes;
  private long keys;
  private long comparedKeys;
  private long scannedKeys;
  private @Nullable Subject subject;

  Demand(@Nullable Key root, Fairness fairness) {
    this.root = root;
    this.fairness = fairness;
  }

  long bytes() {
    return bytes;
  }

  /** Estimates the memory of the request while it waits. */
  long heapBytes() {
    return Fairness.CALL_BYTES + bytes + keys * OPERATION_BYTES;
  }

  /** Returns the most keys that the call visits. */
  long keys() {
    return keys + scannedKeys;
  }

  /** Returns the keys in the ranges of comparisons, which no reply shows. */
  long comparedKeys() {
    return comparedKeys;
  }

  boolean isBulk() {
    return scannedKeys > fairness.options.fewKeys();
  }

  @Nullable Subject subject() {
    return subject;
  }

  void add(KvRequest<?> request) {
    switch (request) {
      case KvRequest.Get get -> add(get.key(), 0);
      case KvRequest.OrderedTxn txn -> add(txn.transaction());
      case KvRequest.Put put -> add(put.put());
      case KvRequest.Scan(PageQuery query) -> {
        // The past may have had more keys than the present.
        long least = query.revision() == 0 ? 0 : fairness.options.fewKeys() + 1L;
        query.ranges().forEach(range -> add(range, query.limit()));
        scannedKeys = Math.min(Math.max(scannedKeys, least), query.limit());
      }
      case KvRequest.Delete delete -> add(delete.key(), 0);
      case KvRequest.SetTimeToLive set -> add(set.key(), 0);
      case KvRequest.Batch batch -> batch.changes().forEach(this::add);
      case KvRequest.Txn txn -> add(txn.transaction());
      case KvRequest.DeleteRange delete ->
          delete.deletion().ranges().forEach(range -> add(range, Long.MAX_VALUE));
      case KvRequest.History history -> {
        add(history.key(), 0);
        scannedKeys = history.limit();
      }
      case KvRequest.ListChanges list -> {
        list.ranges().forEach(range -> add(range, 0));
        scannedKeys = fairness.options.fewKeys() + 1L; // it may read much of the history
      }
      case KvRequest.ReadRevision read -> {
        read.ranges().forEach(range -> add(range, 0));
        scannedKeys = fairness.options.fewKeys() + 1L;
      }
      case KvRequest.ListSizes list -> {
        list.ranges().forEach(range -> add(range, 0));
        scannedKeys = list.limit();
      }
      case KvRequest.Compact _, KvRequest.CompactAll _, KvRequest.BumpRevision _ -> {}
    }
  }

  private void add(Transaction transaction) {
    transaction.comparisons().forEach(one -> add(one.key(), sizeOf(one.operand())));
    for (var branch : List.of(transaction.then(), transaction.otherwise())) {
      for (Transaction.Operation operation : branch) {
        if (operation instanceof Transaction.Operation.Write(Command.Change change)) {
          add(change);
        } else {
          add(operation.key(), 0);
        }
      }
    }
  }

  private void add(OrderedTransaction transaction) {
    long before = scannedKeys;
    for (TxnTree.Condition condition : transaction.conditions()) {
      add(condition.range(), condition.alwaysHolds() ? 0 : Long.MAX_VALUE);
      bytes += sizeOf(condition.operand());
    }
    comparedKeys += scannedKeys - before;
    transaction.then().forEach(this::add);
    transaction.otherwise().forEach(this::add);
  }

  private void add(Operation operation) {
    switch (operation) {
      case Operation.Read read -> add(read.range(), read.limit());
      case Operation.Nested(OrderedTransaction inner) -> add(inner);
      case Operation.Write(TxnTree.Write.Put(Command.Put put)) -> add(put);
      case Operation.Write(TxnTree.Write.Delete(KeyRange range)) -> add(range, Long.MAX_VALUE);
      case Operation.Write(TxnTree.Write.Rewrite(Key key, Value value, _)) ->
          add(key, value == null ? 0 : value.size());
    }
  }

  private void add(Command.Change change) {
    add(change.key(), change instanceof Command.Put put ? put.value().size() : 0);
  }

  private void add(Key key, int valueBytes) {
    bytes += (long) key.size() + valueBytes;
    keys++;
    subject = Subject.of(key).with(subject);
  }

  private void add(KeyRange range, long limit) {
    Key sole = range.soleKey();
    if (sole != null) {
      add(sole, 0);
    } else if (!range.isEmpty()) {
      bytes += range.boundBytes();
      scannedKeys +=
          Math.min(limit, fairness.keysIn.applyAsLong(Namespace.of(root).toStore(range)));
      subject = Subject.of(range).with(subject);
    }
  }

  private static int sizeOf(Comparison.Operand operand) {
    return operand instanceof Comparison.Operand.Content(Value value) ? value.size() : 0;
  }
}
