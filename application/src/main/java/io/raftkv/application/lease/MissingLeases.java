package io.raftkv.application.lease;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.TxnTree;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The leases that a write names, but must not find: they have ended, or belong to another root. The
 * write gets a random id in their place. So it fails as with any missing lease, whatever a group
 * has under the same id by the time of the write.
 */
public record MissingLeases(Set<Long> ids, RandomGenerator random) {
  /** Returns the write with other ids for these leases. */
  @SuppressWarnings("unchecked") // each case returns the type that it has matched
  public <R> KvRequest.Write<R> replacedIn(KvRequest.Write<R> request) {
    if (ids.isEmpty()) {
      return request;
    }
    return (KvRequest.Write<R>)
        switch (request) {
          case KvRequest.Put(var put, var id) -> new KvRequest.Put(replacedIn(put), id);
          case KvRequest.Batch(var changes, var id) -> new KvRequest.Batch(replacedIn(changes), id);
          case KvRequest.Txn(var transaction, var id) ->
              new KvRequest.Txn(replacedIn(transaction), id);
          case KvRequest.OrderedTxn(var transaction, var id) ->
              new KvRequest.OrderedTxn(replacedIn(transaction), id);
          case KvRequest.Delete _,
              KvRequest.SetTimeToLive _,
              KvRequest.DeleteRange _,
              KvRequest.Compact _,
              KvRequest.CompactAll _,
              KvRequest.BumpRevision _ ->
              request;
        };
  }

  private long replaced(long id) {
    return ids.contains(id) ? random.nextLong(1, Long.MAX_VALUE) : id;
  }

  private Command.Put replacedIn(Command.Put put) {
    return new Command.Put(
        put.key(), put.value(), put.deadlineMillis(), put.precondition(), replaced(put.lease()));
  }

  private List<Command.Change> replacedIn(List<Command.Change> changes) {
    return changes.stream()
        .map(change -> change instanceof Command.Put put ? replacedIn(put) : change)
        .toList();
  }

  private Transaction replacedIn(Transaction transaction) {
    return new Transaction(
        transaction.comparisons(),
        transaction.then().stream().map(this::operation).toList(),
        transaction.otherwise().stream().map(this::operation).toList());
  }

  private OrderedTransaction replacedIn(OrderedTransaction transaction) {
    return transaction.with(
        transaction.conditions(),
        transaction.then().stream().map(this::operation).toList(),
        transaction.otherwise().stream().map(this::operation).toList());
  }

  private Transaction.Operation operation(Transaction.Operation operation) {
    return operation instanceof Transaction.Operation.Write(Command.Put put)
        ? new Transaction.Operation.Write(replacedIn(put))
        : operation;
  }

  private OrderedTransaction.Operation operation(OrderedTransaction.Operation operation) {
    return switch (operation) {
      case OrderedTransaction.Operation.Write(TxnTree.Write write) ->
          new OrderedTransaction.Operation.Write(write(write));
      case OrderedTransaction.Operation.Nested(OrderedTransaction inner) ->
          new OrderedTransaction.Operation.Nested(replacedIn(inner));
      case OrderedTransaction.Operation.Read _ -> operation;
    };
  }

  private TxnTree.Write write(TxnTree.Write write) {
    return switch (write) {
      case TxnTree.Write.Put(Command.Put put) -> new TxnTree.Write.Put(replacedIn(put));
      case TxnTree.Write.Rewrite(var key, var value, TxnTree.Lifetime(long deadline, long id)) ->
          new TxnTree.Write.Rewrite(key, value, new TxnTree.Lifetime(deadline, replaced(id)));
      case TxnTree.Write.Rewrite _, TxnTree.Write.Delete _ -> write;
    };
  }
}
