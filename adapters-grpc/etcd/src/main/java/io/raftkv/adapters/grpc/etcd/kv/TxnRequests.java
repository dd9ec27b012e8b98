package io.raftkv.adapters.grpc.etcd.kv;

import com.google.protobuf.ByteString;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison.Operand;
import io.raftkv.domain.command.Comparison.Relation;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.command.TxnTree.Condition;
import io.raftkv.domain.command.TxnTree.Write;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.protocol.etcd.Compare;
import io.raftkv.protocol.etcd.DeleteRangeRequest;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RequestOp;
import io.raftkv.protocol.etcd.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Converts etcd's Txn requests into ordered transactions. Each operation of a request becomes one
 * operation, so that the results have the same positions.
 */
public final class TxnRequests {
  /** An operation that does nothing. */
  private static final Operation NOTHING =
      new Operation.Nested(new OrderedTransaction(List.of(), List.of(), List.of()));

  private TxnRequests() {}

  /** Returns the transaction for a request, without a limit for its reads; throws if not valid. */
  public static OrderedTransaction of(TxnRequest request, int listMax, boolean isStale) {
    int most =
        Math.max(
            request.getCompareCount(),
            Math.max(request.getSuccessCount(), request.getFailureCount()));
    if (most > listMax) {
      throw new EtcdException(EtcdErrors.TOO_MANY_OPERATIONS);
    }
    List<Condition> conditions = new ArrayList<>();
    for (Compare compare : request.getCompareList()) {
      conditions.add(condition(compare));
    }
    return new OrderedTransaction(
        conditions,
        operations(request.getSuccessList(), listMax),
        operations(request.getFailureList(), listMax),
        Long.MAX_VALUE,
        listMax,
        isStale);
  }

  /** Returns whether the request has operations, and all are serializable ranges. */
  static boolean isSerializable(TxnRequest request) {
    return request.getSuccessCount() + request.getFailureCount() > 0
        && Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
            .allMatch(part -> part.getRequestRange().getSerializable());
  }

  private static List<Operation> operations(List<RequestOp> requests, int listMax) {
    List<Operation> operations = new ArrayList<>(requests.size());
    for (RequestOp request : requests) {
      operations.add(
          switch (request.getRequestCase()) {
            case REQUEST_RANGE -> read(request.getRequestRange());
            case REQUEST_PUT -> put(request.getRequestPut());
            case REQUEST_DELETE_RANGE -> delete(request.getRequestDeleteRange());
            case REQUEST_TXN -> new Operation.Nested(of(request.getRequestTxn(), listMax, false));
            case REQUEST_NOT_SET -> throw new EtcdException(EtcdErrors.KEY_NOT_FOUND);
          });
    }
    return operations;
  }

  /** Returns the ranges in all branches of the request. */
  public static Stream<RangeRequest> ranges(TxnRequest request) {
    return Stream.concat(ranges(request.getSuccessList()), ranges(request.getFailureList()));
  }

  static Stream<RangeRequest> ranges(List<RequestOp> branch) {
    return branch.stream()
        .flatMap(
            part ->
                part.hasRequestRange()
                    ? Stream.of(part.getRequestRange())
                    : part.hasRequestTxn() ? ranges(part.getRequestTxn()) : Stream.empty());
  }

  /** Returns whether the range is read at a past revision, which needs no transaction. */
  public static boolean isPast(RangeRequest request) {
    return request.getRevision() > 0;
  }

  private static Operation read(RangeRequest request) {
    RangePlan plan = RangePlan.of(request);
    return isPast(request)
        ? NOTHING
        : new Operation.Read(plan.range(), plan.reverse(), plan.limit(), plan.counts());
  }

  static Operation put(PutRequest request) {
    Key key = EtcdMessages.key(request.getKey());
    Operation.Write write = new Operation.Write(write(key, request));
    return request.getPrevKv() ? afterRead(KeyRange.of(key), write) : write;
  }

  private static Write write(Key key, PutRequest request) {
    check(request);
    if (!request.getIgnoreValue() && !request.getIgnoreLease()) {
      return new Write.Put(command(key, request));
    }
    return new Write.Rewrite(
        key,
        request.getIgnoreValue() ? null : EtcdMessages.value(request.getValue()),
        request.getIgnoreLease()
            ? null
            : new TxnTree.Lifetime(Command.NO_DEADLINE, request.getLease()));
  }

  /** Rejects contradictory requests. */
  private static void check(PutRequest request) {
    if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
      throw new EtcdException(EtcdErrors.VALUE_PROVIDED);
    }
    if (request.getIgnoreLease() && request.getLease() != 0) {
      throw new EtcdException(EtcdErrors.LEASE_PROVIDED);
    }
  }

  static Command.Put command(Key key, PutRequest request) {
    return new Command.Put(
        key,
        EtcdMessages.value(request.getValue()),
        Command.NO_DEADLINE,
        Precondition.NONE,
        request.getLease());
  }

  private static Operation delete(DeleteRangeRequest request) {
    KeyRange range = EtcdMessages.range(request.getKey(), request.getRangeEnd());
    Operation.Write write = new Operation.Write(new Write.Delete(range));
    return request.getPrevKv() ? afterRead(range, write) : write;
  }

  /** Returns an operation that reads what the write replaces. It counts as one in its list. */
  private static Operation afterRead(KeyRange range, Operation.Write write) {
    Operation.Read read = new Operation.Read(range, false, Integer.MAX_VALUE, false);
    return new Operation.Nested(new OrderedTransaction(List.of(), List.of(read, write), List.of()));
  }

  private static Condition condition(Compare compare) {
    KeyRange range = EtcdMessages.range(compare.getKey(), compare.getRangeEnd());
    Relation relation =
        switch (compare.getResult()) {
          case EQUAL -> Relation.EQUAL;
          case NOT_EQUAL -> Relation.NOT_EQUAL;
          case LESS -> Relation.LESS;
          case GREATER -> Relation.GREATER;
          case UNRECOGNIZED ->
              throw EtcdErrors.unsupported("the result of a comparison is unknown");
        };
    return switch (compare.getTarget()) {
      case VERSION -> new Condition(range, relation, new Operand.Version(compare.getVersion()));
      case CREATE ->
          new Condition(
              range,
              relation,
              new Operand.CreateRevision(fromEtcd(relation, compare.getCreateRevision())));
      case MOD ->
          new Condition(
              range,
              relation,
              new Operand.ModRevision(fromEtcd(relation, compare.getModRevision())));
      case VALUE -> {
        ByteString value = compare.getValue();
        yield new Condition(range, relation, new Operand.Content(EtcdMessages.value(value)));
      }
      case LEASE -> new Condition(range, relation, new Operand.Lease(compare.getLease()));
      case UNRECOGNIZED -> throw EtcdErrors.unsupported("the target of a comparison is unknown");
    };
  }

  /**
   * Returns the revision to compare with. An absent key has the revision 0 in both numberings, but
   * the first revision of a key is 2 in that of etcd. So no key has etcd's revision 1, and only its
   * order counts.
   */
  private static long fromEtcd(Relation relation, long revision) {
    if (revision != 1) {
      return revision <= 0 ? revision : ResponseHeaders.fromEtcd(revision);
    }
    return switch (relation) {
      case LESS -> 1;
      case GREATER -> 0;
      case EQUAL, NOT_EQUAL -> -1;
    };
  }
}
