package io.raftkv.application.namespace;

import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.TxnTree;
import java.util.List;

/**
 * Converts a caller's commands and transactions from the keys of its {@link Namespace} to the
 * store's keys.
 */
final class NamespacedCommands {
  private final Namespace namespace;

  NamespacedCommands(Namespace namespace) {
    this.namespace = namespace;
  }

  Command.Put put(Command.Put put) {
    return new Command.Put(
        namespace.toStore(put.key()),
        put.value(),
        put.deadlineMillis(),
        put.precondition(),
        put.lease());
  }

  Command.Change change(Command.Change change) {
    return switch (change) {
      case Command.Put put -> put(put);
      case Command.Delete(var key, var precondition) ->
          new Command.Delete(namespace.toStore(key), precondition);
    };
  }

  Transaction transaction(Transaction transaction) {
    return new Transaction(
        transaction.comparisons().stream()
            .map(one -> new Comparison(namespace.toStore(one.key()), one.relation(), one.operand()))
            .toList(),
        operations(transaction.then()),
        operations(transaction.otherwise()));
  }

  private List<Transaction.Operation> operations(List<Transaction.Operation> operations) {
    return operations.stream().map(this::operation).toList();
  }

  private Transaction.Operation operation(Transaction.Operation operation) {
    return switch (operation) {
      case Transaction.Operation.Write(Command.Change change) ->
          new Transaction.Operation.Write(change(change));
      case Transaction.Operation.Read(var key) ->
          new Transaction.Operation.Read(namespace.toStore(key));
    };
  }

  OrderedTransaction transaction(OrderedTransaction transaction) {
    return transaction.with(
        transaction.conditions().stream()
            .map(
                one ->
                    new TxnTree.Condition(
                        namespace.toStore(one.range()), one.relation(), one.operand()))
            .toList(),
        transaction.then().stream().map(this::operation).toList(),
        transaction.otherwise().stream().map(this::operation).toList());
  }

  private OrderedTransaction.Operation operation(OrderedTransaction.Operation operation) {
    return switch (operation) {
      case OrderedTransaction.Operation.Write(TxnTree.Write write) ->
          new OrderedTransaction.Operation.Write(write(write));
      case OrderedTransaction.Operation.Read(var range, var reverse, var limit, var counts) ->
          new OrderedTransaction.Operation.Read(namespace.toStore(range), reverse, limit, counts);
      case OrderedTransaction.Operation.Nested(OrderedTransaction inner) ->
          new OrderedTransaction.Operation.Nested(transaction(inner));
    };
  }

  private TxnTree.Write write(TxnTree.Write write) {
    return switch (write) {
      case TxnTree.Write.Put(Command.Put put) -> new TxnTree.Write.Put(put(put));
      case TxnTree.Write.Rewrite(var key, var value, var lifetime) ->
          new TxnTree.Write.Rewrite(namespace.toStore(key), value, lifetime);
      case TxnTree.Write.Delete(var range) -> new TxnTree.Write.Delete(namespace.toStore(range));
    };
  }
}
