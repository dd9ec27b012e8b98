package io.raftkv.application.access;

import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.TxnTree;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The leases that a write names, but that do not exist for its caller. The write gets a random id
 * in their place. So it cannot reach the lease of another root, even one that is granted under the
 * same id while the write is under way.
 */
record MissingLeases(Set<Long> ids, RandomGenerator random) {
  private long replaced(long id) {
    return ids.contains(id) ? random.nextLong(1, Long.MAX_VALUE) : id;
  }

  Command.Put replacedIn(Command.Put put) {
    return ids.isEmpty()
        ? put
        : new Command.Put(
            put.key(),
            put.value(),
            put.deadlineMillis(),
            put.precondition(),
            replaced(put.lease()));
  }

  List<Command.Change> replacedIn(List<Command.Change> changes) {
    return ids.isEmpty()
        ? changes
        : changes.stream()
            .map(change -> change instanceof Command.Put put ? replacedIn(put) : change)
            .toList();
  }

  Transaction replacedIn(Transaction transaction) {
    return ids.isEmpty()
        ? transaction
        : new Transaction(
            transaction.comparisons(),
            transaction.then().stream().map(this::operation).toList(),
            transaction.otherwise().stream().map(this::operation).toList());
  }

  OrderedTransaction replacedIn(OrderedTransaction transaction) {
    return ids.isEmpty()
        ? transaction
        : new OrderedTransaction(
            transaction.conditions(),
            transaction.then().stream().map(this::operation).toList(),
            transaction.otherwise().stream().map(this::operation).toList(),
            transaction.readBytes());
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
