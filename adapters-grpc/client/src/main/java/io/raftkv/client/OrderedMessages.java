package io.raftkv.client;

import io.raftkv.protocol.v1.OrderedOperation;
import io.raftkv.protocol.v1.OrderedOperationResult;
import io.raftkv.protocol.v1.OrderedTxn;
import io.raftkv.protocol.v1.OrderedTxnResponse;
import io.raftkv.protocol.v1.OrderedTxnResult;
import io.raftkv.protocol.v1.RangeComparison;
import java.util.List;
import java.util.OptionalLong;

/** The conversion of ordered transactions to and from the messages of {@code raftkv.v1}. */
final class OrderedMessages {
  private OrderedMessages() {}

  static OrderedTxn message(OrderedTransaction transaction) {
    OrderedTxn.Builder message = OrderedTxn.newBuilder();
    transaction.conditions().forEach(condition -> message.addCompare(comparison(condition)));
    transaction.then().forEach(step -> message.addThen(operation(step)));
    transaction.otherwise().forEach(step -> message.addOtherwise(operation(step)));
    return message.build();
  }

  private static RangeComparison comparison(Condition condition) {
    RangeComparison.Builder message =
        RangeComparison.newBuilder()
            .setRange(Messages.range(condition.range()))
            .setRelation(Messages.relation(condition.relation()));
    Comparison.Operand operand = condition.operand();
    if (operand instanceof Comparison.Operand.Version expected) {
      message.setVersion(expected.version());
    } else if (operand instanceof Comparison.Operand.CreateRevision expected) {
      message.setCreateRevision(expected.revision());
    } else if (operand instanceof Comparison.Operand.ModRevision expected) {
      message.setModRevision(expected.revision());
    } else if (operand instanceof Comparison.Operand.Lease expected) {
      message.setLease(expected.id());
    } else {
      message.setValue(Messages.bytes(((Comparison.Operand.Value) operand).value()));
    }
    return message.build();
  }

  private static OrderedOperation operation(Step step) {
    OrderedOperation.Builder message = OrderedOperation.newBuilder();
    if (step instanceof Step.Put put) {
      message.setPut(put(put));
    } else if (step instanceof Step.Delete delete) {
      message.getDeleteBuilder().setRange(Messages.range(delete.range()));
    } else if (step instanceof Step.Read read) {
      message
          .getRangeBuilder()
          .setRange(Messages.range(read.range()))
          .setLimit(read.limit())
          .setReverse(read.reverse())
          .setCount(read.counts());
    } else {
      message.setTxn(message(((Step.Nested) step).transaction()));
    }
    return message.build();
  }

  private static OrderedOperation.Put.Builder put(Step.Put put) {
    OrderedOperation.Put.Builder message =
        OrderedOperation.Put.newBuilder()
            .setKey(Messages.bytes(put.key()))
            .setKeepValue(put.value().isEmpty())
            .setKeepLifetime(put.lifetime().isEmpty());
    put.value().ifPresent(value -> message.setValue(Messages.bytes(value)));
    put.lifetime()
        .ifPresent(
            lifetime ->
                message
                    .setTtlMillis(lifetime.timeToLive().map(TimesToLive::millis).orElse(0L))
                    .setLease(lifetime.lease().orElse(0)));
    return message;
  }

  static OrderedResult result(OrderedTxnResponse response) {
    OrderedTxnResult result = response.getResult();
    return new OrderedResult(response.getRevision(), result.getSucceeded(), results(result));
  }

  private static List<OrderedResult.Result> results(OrderedTxnResult result) {
    return result.getResultsList().stream().map(OrderedMessages::result).toList();
  }

  private static OrderedResult.Result result(OrderedOperationResult result) {
    return switch (result.getResultCase()) {
      case PUT -> new OrderedResult.Result.Put(result.getPut().getVersion());
      case DELETE -> new OrderedResult.Result.Deleted(result.getDelete().getDeleted());
      case RANGE -> {
        OrderedOperationResult.Range range = result.getRange();
        yield new OrderedResult.Result.Read(
            Messages.entries(range.getKvsList()),
            range.getMore(),
            range.hasTotal() ? OptionalLong.of(range.getTotal()) : OptionalLong.empty());
      }
      case TXN ->
          new OrderedResult.Result.Nested(result.getTxn().getSucceeded(), results(result.getTxn()));
      case RESULT_NOT_SET -> throw new IllegalStateException("an operation without a result");
    };
  }
}
