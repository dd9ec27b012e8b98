package io.raftkv.adapters.grpc.v1;

import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.adapters.grpc.call.Fields;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.OrderedTxnReply.Chosen;
import io.raftkv.application.api.kv.OrderedTxnReply.Result;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison.Operand;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.command.TxnTree.Condition;
import io.raftkv.domain.command.TxnTree.Write;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.protocol.v1.OrderedOperation;
import io.raftkv.protocol.v1.OrderedOperationResult;
import io.raftkv.protocol.v1.OrderedTxn;
import io.raftkv.protocol.v1.OrderedTxnResponse;
import io.raftkv.protocol.v1.OrderedTxnResult;
import io.raftkv.protocol.v1.RangeComparison;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts ordered transactions of {@code raftkv.v1}. Reading messages throws {@link
 * CallException}.
 */
record OrderedTxnMessages(KvMessages messages) {
  /** Returns the size of all values in the request, those in comparisons included. */
  static long valueBytes(OrderedTxn txn) {
    long bytes = 0;
    for (RangeComparison comparison : txn.getCompareList()) {
      bytes += comparison.getValue().size();
    }
    for (List<OrderedOperation> list : List.of(txn.getThenList(), txn.getOtherwiseList())) {
      for (OrderedOperation operation : list) {
        bytes +=
            operation.hasTxn()
                ? valueBytes(operation.getTxn())
                : operation.getPut().getValue().size();
      }
    }
    return bytes;
  }

  OrderedTransaction transaction(OrderedTxn txn) {
    return new OrderedTransaction(
        txn.getCompareList().stream().map(this::condition).toList(),
        txn.getThenList().stream().map(this::operation).toList(),
        txn.getOtherwiseList().stream().map(this::operation).toList());
  }

  private Condition condition(RangeComparison comparison) {
    Operand operand =
        switch (comparison.getTargetCase()) {
          case VERSION -> new Operand.Version(comparison.getVersion());
          case CREATE_REVISION -> new Operand.CreateRevision(comparison.getCreateRevision());
          case MOD_REVISION -> new Operand.ModRevision(comparison.getModRevision());
          case VALUE -> new Operand.Content(Fields.value(comparison.getValue()));
          case LEASE -> new Operand.Lease(comparison.getLease());
          case TARGET_NOT_SET -> throw TxnMessages.withoutTarget();
        };
    return new Condition(
        messages.range(comparison.getRange()),
        TxnMessages.relation(comparison.getRelation()),
        operand);
  }

  private Operation operation(OrderedOperation operation) {
    return switch (operation.getOperationCase()) {
      case PUT -> new Operation.Write(write(operation.getPut()));
      case DELETE -> {
        OrderedOperation.Delete delete = operation.getDelete();
        RangeDeletionMessages.checkConfirmed(delete.getRange(), delete.getAll());
        yield new Operation.Write(new Write.Delete(messages.range(delete.getRange())));
      }
      case RANGE -> {
        OrderedOperation.Range range = operation.getRange();
        yield new Operation.Read(
            messages.range(range.getRange()),
            range.getReverse(),
            KvMessages.limit(range.getLimit()),
            range.getCount());
      }
      case TXN -> new Operation.Nested(transaction(operation.getTxn()));
      case OPERATION_NOT_SET ->
          throw CallException.invalid(
              "invalid_request", "an operation is a put, a delete, a range or a txn");
    };
  }

  private Write write(OrderedOperation.Put put) {
    if (put.getKeepValue() && !put.getValue().isEmpty()) {
      throw CallException.invalid("invalid_request", "a put with keep_value has no value");
    }
    if (put.getKeepLifetime() && (put.getTtlMillis() != 0 || put.getLease() != 0)) {
      throw CallException.invalid(
          "invalid_request", "a put with keep_lifetime has no ttl_millis and no lease");
    }
    Key key = messages.key(put.getKey());
    Value value = Fields.value(put.getValue());
    long deadline = messages.deadlines().after(KvMessages.timeToLive(put.getTtlMillis()));
    long lease = put.getLease();
    return put.getKeepValue() || put.getKeepLifetime()
        ? new Write.Rewrite(
            key,
            put.getKeepValue() ? null : value,
            put.getKeepLifetime() ? null : new TxnTree.Lifetime(deadline, lease))
        : new Write.Put(new Command.Put(key, value, deadline, Precondition.NONE, lease));
  }

  OrderedTxnResponse response(OrderedTransaction transaction, OrderedTxnReply reply) {
    return switch (reply) {
      case OrderedTxnReply.Done(long revision, Chosen chosen) ->
          OrderedTxnResponse.newBuilder()
              .setRevision(revision)
              .setResult(result(transaction, chosen))
              .build();
      case OrderedTxnReply.Unread unread -> throw new CallException(Problems.of(unread));
      case OrderedTxnReply.Invalid invalid -> throw new CallException(Problems.of(invalid));
      case OrderedTxnReply.Failed(var why) -> throw new CallException(Problems.of(why));
    };
  }

  private OrderedTxnResult result(OrderedTransaction transaction, Chosen chosen) {
    List<Operation> operations = transaction.chosen(chosen.succeeded());
    List<OrderedOperationResult> results = new ArrayList<>(operations.size());
    for (int i = 0; i < operations.size(); i++) {
      results.add(result(operations.get(i), chosen.results().get(i)));
    }
    return OrderedTxnResult.newBuilder()
        .setSucceeded(chosen.succeeded())
        .addAllResults(results)
        .build();
  }

  private OrderedOperationResult result(Operation operation, Result result) {
    OrderedOperationResult.Builder message = OrderedOperationResult.newBuilder();
    switch (result) {
      case Result.Written(long version) -> message.getPutBuilder().setVersion(version);
      case Result.Deleted(long keys) -> message.getDeleteBuilder().setDeleted(keys);
      case Result.Read(List<KeyEntry> entries, boolean hasMore, long total) -> {
        OrderedOperationResult.Range.Builder range = message.getRangeBuilder().setMore(hasMore);
        entries.forEach(entry -> range.addKvs(messages.message(entry)));
        if (operation instanceof Operation.Read read && read.counts()) {
          range.setTotal(total);
        }
      }
      case Result.Nested(Chosen chosen) -> {
        if (operation instanceof Operation.Nested(OrderedTransaction inner)) {
          message.setTxn(result(inner, chosen));
        }
      }
    }
    return message.build();
  }
}
