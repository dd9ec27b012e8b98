package io.raftkv.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftkv.protocol.v1.KeyValue;
import io.raftkv.protocol.v1.OperationResult;
import io.raftkv.protocol.v1.RangeRequest;
import io.raftkv.protocol.v1.RangeResponse;
import io.raftkv.protocol.v1.TxnRequest;
import io.raftkv.protocol.v1.TxnResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The conversion between the client's types and the messages of {@code raftkv.v1}. */
final class Messages {
  private Messages() {}

  /** Wraps the bytes without a copy, because both types are immutable. */
  static ByteString bytes(ByteSequence sequence) {
    return UnsafeByteOperations.unsafeWrap(sequence.unsafe());
  }

  static ByteSequence sequence(ByteString bytes) {
    return ByteSequence.wrap(bytes.toByteArray());
  }

  static Entry entry(KeyValue kv) {
    return new Entry(
        sequence(kv.getKey()),
        sequence(kv.getValue()),
        kv.getVersion(),
        kv.getCreateRevision(),
        kv.getModRevision(),
        kv.hasTtlMillis() ? Optional.of(Duration.ofMillis(kv.getTtlMillis())) : Optional.empty(),
        kv.getLease() == 0 ? OptionalLong.empty() : OptionalLong.of(kv.getLease()));
  }

  static List<Entry> entries(List<KeyValue> kvs) {
    List<Entry> entries = new ArrayList<>(kvs.size());
    kvs.forEach(kv -> entries.add(entry(kv)));
    return entries;
  }

  static io.raftkv.protocol.v1.Consistency consistency(Consistency consistency) {
    return switch (consistency) {
      case LINEARIZABLE -> io.raftkv.protocol.v1.Consistency.CONSISTENCY_LINEARIZABLE;
      case STALE -> io.raftkv.protocol.v1.Consistency.CONSISTENCY_STALE;
    };
  }

  static io.raftkv.protocol.v1.KeyRange range(KeyRange range) {
    var message = io.raftkv.protocol.v1.KeyRange.newBuilder();
    if (range instanceof KeyRange.Single single) {
      message.setKey(bytes(single.key()));
    } else if (range instanceof KeyRange.Prefix prefix) {
      message.setPrefix(bytes(prefix.prefix()));
    } else {
      message.getIntervalBuilder().setStart(bytes(range.start())).setEnd(bytes(range.end()));
    }
    return message.build();
  }

  static RangeRequest request(RangeQuery query) {
    return RangeRequest.newBuilder()
        .setRange(range(query.range()))
        .setRevision(query.reading().revision())
        .setAtMillis(query.reading().atMillis())
        .setConsistency(consistency(query.reading().consistency()))
        .setLimit(query.pageSize())
        .setReverse(query.isDescending())
        .setKeysOnly(query.isKeysOnly())
        .setCount(query.isCounting())
        .build();
  }

  /** Fails if the server has ignored the time of a read, and has sent the present keys. */
  static void checkTime(ReadOptions options, long confirmedMillis) {
    if (options.atMillis() != confirmedMillis) {
      throw new RaftKvException(
          "upgrading",
          Outcome.NOT_DONE,
          "the server's version cannot read at a time; upgrade it",
          RaftKvException.Facts.NONE,
          null);
    }
  }

  static Page page(RangeQuery query, RangeResponse response) {
    checkTime(query.reading(), response.getAtMillis());
    List<Entry> entries = entries(response.getKvsList());
    Optional<RangeQuery> next =
        response.getMore() && !entries.isEmpty()
            ? Optional.of(
                query.after(entries.get(entries.size() - 1).key(), response.getRevision()))
            : Optional.empty();
    return new Page(
        response.getRevision(),
        entries,
        next,
        response.hasTotal() ? OptionalLong.of(response.getTotal()) : OptionalLong.empty());
  }

  static io.raftkv.protocol.v1.Precondition precondition(Precondition precondition) {
    var message = io.raftkv.protocol.v1.Precondition.newBuilder();
    if (precondition instanceof Precondition.VersionIs expected) {
      message.setVersion(expected.version());
    } else if (precondition instanceof Precondition.ModRevisionIs expected) {
      message.setModRevision(expected.revision());
    } else {
      message.setExists(precondition instanceof Precondition.Exists);
    }
    return message.build();
  }

  static TxnRequest.Builder request(Transaction transaction) {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    transaction.comparisons().forEach(comparison -> request.addCompare(comparison(comparison)));
    transaction.then().forEach(operation -> request.addThen(operation(operation)));
    transaction.otherwise().forEach(operation -> request.addOtherwise(operation(operation)));
    return request;
  }

  private static io.raftkv.protocol.v1.Comparison comparison(Comparison comparison) {
    var message =
        io.raftkv.protocol.v1.Comparison.newBuilder()
            .setKey(bytes(comparison.key()))
            .setRelation(relation(comparison.relation()));
    Comparison.Operand operand = comparison.operand();
    if (operand instanceof Comparison.Operand.Version expected) {
      message.setVersion(expected.version());
    } else if (operand instanceof Comparison.Operand.CreateRevision expected) {
      message.setCreateRevision(expected.revision());
    } else if (operand instanceof Comparison.Operand.ModRevision expected) {
      message.setModRevision(expected.revision());
    } else if (operand instanceof Comparison.Operand.Lease expected) {
      message.setLease(expected.id());
    } else {
      message.setValue(bytes(((Comparison.Operand.Value) operand).value()));
    }
    return message.build();
  }

  static io.raftkv.protocol.v1.Comparison.Relation relation(Comparison.Relation relation) {
    return switch (relation) {
      case EQUAL -> io.raftkv.protocol.v1.Comparison.Relation.RELATION_EQUAL;
      case NOT_EQUAL -> io.raftkv.protocol.v1.Comparison.Relation.RELATION_NOT_EQUAL;
      case LESS -> io.raftkv.protocol.v1.Comparison.Relation.RELATION_LESS;
      case GREATER -> io.raftkv.protocol.v1.Comparison.Relation.RELATION_GREATER;
    };
  }

  private static io.raftkv.protocol.v1.Operation operation(Operation operation) {
    var message = io.raftkv.protocol.v1.Operation.newBuilder();
    if (operation instanceof Operation.Put put) {
      message
          .getPutBuilder()
          .setKey(bytes(put.key()))
          .setValue(bytes(put.value()))
          .setTtlMillis(put.timeToLive().map(TimesToLive::millis).orElse(0L))
          .setLease(put.lease().orElse(0));
    } else if (operation instanceof Operation.Delete delete) {
      message.getDeleteBuilder().setKey(bytes(delete.key()));
    } else {
      message.getGetBuilder().setKey(bytes(((Operation.Get) operation).key()));
    }
    return message.build();
  }

  static TxnResult result(TxnResponse response) {
    List<TxnResult.Result> results = new ArrayList<>(response.getResultsCount());
    response.getResultsList().forEach(result -> results.add(result(result)));
    return new TxnResult(response.getRevision(), response.getSucceeded(), results);
  }

  private static TxnResult.Result result(OperationResult result) {
    return switch (result.getResultCase()) {
      case PUT -> new TxnResult.Result.Put(result.getPut().getVersion());
      case DELETE -> new TxnResult.Result.Deleted(result.getDelete().getExisted());
      case GET ->
          new TxnResult.Result.Got(
              result.getGet().hasKv()
                  ? Optional.of(entry(result.getGet().getKv()))
                  : Optional.empty());
      case RESULT_NOT_SET -> throw new IllegalStateException("an operation without a result");
    };
  }
}
