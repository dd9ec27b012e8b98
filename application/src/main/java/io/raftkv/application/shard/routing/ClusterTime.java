package io.raftkv.application.shard.routing;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.domain.command.ClockCorrection;
import io.raftkv.domain.command.Command;
import java.util.List;

/**
 * Converts the deadlines in a write between this node's clock and the cluster's. A leader corrects
 * deadlines by the clock of the node that proposes them, so they are in this node's time while they
 * are on their way to a local replica. Everywhere else they are in the cluster's time: in a request
 * to another node, and in the mutations of a two-phase commit.
 */
public final class ClusterTime {
  private ClusterTime() {}

  /** Returns the write with its deadlines in the cluster's time. */
  public static <R> KvRequest.Write<R> fromLocal(LocalReplicas groups, KvRequest.Write<R> request) {
    return shifted(request, localToCluster(groups));
  }

  /** Returns the write with its deadlines in this node's time. */
  public static <R> KvRequest.Write<R> toLocal(LocalReplicas groups, KvRequest.Write<R> request) {
    return shifted(request, new ClockCorrection(-localToCluster(groups).millis()));
  }

  private static ClockCorrection localToCluster(LocalReplicas groups) {
    return ClockCorrection.between(
        groups.environment().clock().millis(), groups.first().replication().clock().millis());
  }

  @SuppressWarnings("unchecked") // each case returns the type that it has matched
  private static <R> KvRequest.Write<R> shifted(KvRequest.Write<R> request, ClockCorrection by) {
    if (by.millis() == 0) {
      return request;
    }
    return (KvRequest.Write<R>)
        switch (request) {
          case KvRequest.Put(var put, var id) ->
              new KvRequest.Put((Command.Put) by.correct(put), id);
          case KvRequest.Batch(var changes, var id) ->
              new KvRequest.Batch(changes.stream().map(by::correct).toList(), id);
          case KvRequest.Txn(Transaction(var comparisons, var then, var otherwise), var id) ->
              new KvRequest.Txn(
                  new Transaction(comparisons, shifted(then, by), shifted(otherwise, by)), id);
          case KvRequest.OrderedTxn(var transaction, var id) ->
              new KvRequest.OrderedTxn(shifted(transaction, by), id);
          case KvRequest.Delete _,
              KvRequest.SetTimeToLive _,
              KvRequest.DeleteRange _,
              KvRequest.Compact _,
              KvRequest.CompactAll _,
              KvRequest.BumpRevision _ ->
              request;
        };
  }

  private static List<Transaction.Operation> shifted(
      List<Transaction.Operation> operations, ClockCorrection by) {
    return operations.stream()
        .map(
            operation ->
                operation instanceof Transaction.Operation.Write(Command.Change change)
                    ? new Transaction.Operation.Write(by.correct(change))
                    : operation)
        .toList();
  }

  private static OrderedTransaction shifted(OrderedTransaction transaction, ClockCorrection by) {
    return transaction.with(
        transaction.conditions(),
        transaction.then().stream().map(operation -> shifted(operation, by)).toList(),
        transaction.otherwise().stream().map(operation -> shifted(operation, by)).toList());
  }

  private static OrderedTransaction.Operation shifted(
      OrderedTransaction.Operation operation, ClockCorrection by) {
    return switch (operation) {
      case OrderedTransaction.Operation.Write(var write) ->
          new OrderedTransaction.Operation.Write(by.correct(write));
      case OrderedTransaction.Operation.Nested(var inner) ->
          new OrderedTransaction.Operation.Nested(shifted(inner, by));
      case OrderedTransaction.Operation.Read read -> read;
    };
  }
}
