package io.raftkv.client.testing;

import com.google.protobuf.ByteString;
import io.raftkv.client.testing.FakeKeys.Stored;
import io.raftkv.protocol.v1.CompactRequest;
import io.raftkv.protocol.v1.CompactResponse;
import io.raftkv.protocol.v1.Comparison;
import io.raftkv.protocol.v1.DeleteRangeRequest;
import io.raftkv.protocol.v1.DeleteRangeResponse;
import io.raftkv.protocol.v1.DeleteRequest;
import io.raftkv.protocol.v1.DeleteResponse;
import io.raftkv.protocol.v1.EventType;
import io.raftkv.protocol.v1.GetRequest;
import io.raftkv.protocol.v1.GetResponse;
import io.raftkv.protocol.v1.KeyRange;
import io.raftkv.protocol.v1.KeyValue;
import io.raftkv.protocol.v1.Operation;
import io.raftkv.protocol.v1.OperationResult;
import io.raftkv.protocol.v1.OrderedTxnRequest;
import io.raftkv.protocol.v1.OrderedTxnResponse;
import io.raftkv.protocol.v1.Precondition;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.PutResponse;
import io.raftkv.protocol.v1.RangeRequest;
import io.raftkv.protocol.v1.RangeResponse;
import io.raftkv.protocol.v1.SetTtlRequest;
import io.raftkv.protocol.v1.SetTtlResponse;
import io.raftkv.protocol.v1.TxnRequest;
import io.raftkv.protocol.v1.TxnResponse;
import org.jspecify.annotations.Nullable;

/**
 * The operations of the fake store. They refuse a request with {@link FakeRefusal}. Not
 * thread-safe.
 */
final class FakeStore {
  private static final int LIMIT_DEFAULT = 100;
  private static final int LIMIT_MAX = 10_000;
  private static final int TXN_PARTS_MAX = 1000;

  final FakeKeys keys = new FakeKeys();
  final FakeLeases leases = new FakeLeases(keys);
  private final FakeClientTable clientTable = new FakeClientTable();

  static ByteString key(ByteString key) {
    if (key.isEmpty()) {
      throw FakeRefusal.invalid("invalid_key", "a key has at least one byte");
    }
    return key;
  }

  long deadline(long ttlMillis) {
    if (ttlMillis < 0) {
      throw FakeRefusal.invalid("invalid_ttl", "a time to live is positive, or 0 for none");
    }
    return ttlMillis == 0 ? 0 : keys.nowMillis() + ttlMillis;
  }

  GetResponse get(GetRequest request) {
    long at = keys.readable(request.getRevision(), request.getAtMillis());
    KeyValue kv = keys.read(key(request.getKey()), at, true);
    GetResponse.Builder response =
        GetResponse.newBuilder().setAtMillis(request.getAtMillis()).setRevision(keys.revision());
    return kv == null ? response.build() : response.setKv(kv).build();
  }

  RangeResponse range(RangeRequest request) {
    int limit = limit(request.getLimit());
    long at = keys.readable(request.getRevision(), request.getAtMillis());
    RangeResponse.Builder response =
        RangeResponse.newBuilder().setAtMillis(request.getAtMillis()).setRevision(at);
    long total = 0;
    for (ByteString key : keys.keysIn(request.getRange(), request.getReverse())) {
      KeyValue kv = keys.read(key, at, !request.getKeysOnly());
      if (kv != null) {
        total++;
        if (total <= limit) {
          response.addKvs(kv);
        }
      }
    }
    response.setMore(total > limit);
    return request.getCount() ? response.setTotal(total).build() : response.build();
  }

  static int limit(int requested) {
    if (requested < 0 || requested > LIMIT_MAX) {
      throw FakeRefusal.invalid("invalid_limit", "limit is at most " + LIMIT_MAX);
    }
    return requested == 0 ? LIMIT_DEFAULT : requested;
  }

  PutResponse put(PutRequest request) {
    ByteString key = key(request.getKey());
    long deadline = deadline(request.getTtlMillis());
    return clientTable.once(
        request.getRequestId(),
        request,
        PutResponse.class,
        () -> {
          check(request.getPrecondition(), keys.get(key));
          long lease = leases.check(request.getLease());
          long version = keys.put(key, request.getValue(), deadline, lease);
          keys.commit();
          return PutResponse.newBuilder().setRevision(keys.revision()).setVersion(version).build();
        });
  }

  DeleteResponse delete(DeleteRequest request) {
    ByteString key = key(request.getKey());
    return clientTable.once(
        request.getRequestId(),
        request,
        DeleteResponse.class,
        () -> {
          check(request.getPrecondition(), keys.get(key));
          boolean existed = keys.remove(key, EventType.EVENT_TYPE_DELETE);
          keys.commit();
          return DeleteResponse.newBuilder()
              .setRevision(keys.revision())
              .setExisted(existed)
              .build();
        });
  }

  DeleteRangeResponse deleteRange(DeleteRangeRequest request) {
    KeyRange range = request.getRange();
    checkConfirmed(range, request.getAll());
    return clientTable.once(
        request.getRequestId(),
        request,
        DeleteRangeResponse.class,
        () -> {
          DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
          for (ByteString key : keys.keysIn(range, false)) {
            KeyValue before = keys.read(key, Long.MAX_VALUE, true);
            if (before != null) {
              keys.remove(key, EventType.EVENT_TYPE_DELETE);
              response.setDeleted(response.getDeleted() + 1);
              if (request.getPrevious()) {
                response.addPrevious(before);
              }
            }
          }
          keys.commit();
          return response.setRevision(keys.revision()).build();
        });
  }

  /** Refuses to delete every key without the caller's confirmation. */
  static void checkConfirmed(KeyRange range, boolean all) {
    boolean bounded =
        switch (range.getKeysCase()) {
          case PREFIX -> !range.getPrefix().isEmpty();
          case INTERVAL -> !range.getInterval().equals(KeyRange.Interval.getDefaultInstance());
          case KEY -> !key(range.getKey()).isEmpty();
          case KEYS_NOT_SET -> throw FakeRefusal.invalidRange();
        };
    if (!bounded && !all) {
      throw FakeRefusal.everyKey();
    }
  }

  OrderedTxnResponse orderedTxn(OrderedTxnRequest request) {
    return clientTable.once(
        request.getRequestId(),
        request,
        OrderedTxnResponse.class,
        () -> new FakeOrderedTxn(this, request.getTxn()).run());
  }

  CompactResponse compact(CompactRequest request) {
    if (request.getRevision() > keys.revision()) {
      throw FakeRefusal.futureRevision(keys.revision());
    }
    if (request.getRevision() <= keys.floor()) {
      throw FakeRefusal.compacted(keys.floor());
    }
    keys.compact(request.getRevision());
    return CompactResponse.getDefaultInstance();
  }

  private static void check(Precondition precondition, @Nullable Stored now) {
    boolean holds =
        switch (precondition.getConditionCase()) {
          case EXISTS -> precondition.getExists() == (now != null);
          case VERSION -> now != null && now.version() == precondition.getVersion();
          case MOD_REVISION -> now != null && now.modified() == precondition.getModRevision();
          case CONDITION_NOT_SET -> true;
        };
    if (!holds) {
      throw FakeRefusal.preconditionFailed(
          now == null ? 0 : now.version(), now == null ? 0 : now.modified());
    }
  }

  SetTtlResponse setTtl(SetTtlRequest request) {
    ByteString key = key(request.getKey());
    long deadline = deadline(request.getTtlMillis());
    return clientTable.once(
        request.getRequestId(),
        request,
        SetTtlResponse.class,
        () -> {
          Stored now = keys.get(key);
          if (now == null) {
            throw FakeRefusal.keyNotFound();
          }
          keys.setDeadline(key, now, deadline);
          keys.commit();
          return SetTtlResponse.newBuilder().setRevision(keys.revision()).build();
        });
  }

  TxnResponse txn(TxnRequest request) {
    int parts = request.getCompareCount() + request.getThenCount() + request.getOtherwiseCount();
    if (parts > TXN_PARTS_MAX) {
      throw FakeRefusal.invalid(
          "too_many_operations",
          "a transaction has at most "
              + TXN_PARTS_MAX
              + " comparisons and operations, not "
              + parts);
    }
    request.getThenList().forEach(FakeStore::check);
    request.getOtherwiseList().forEach(FakeStore::check);
    return clientTable.once(
        request.getRequestId(), request, TxnResponse.class, () -> apply(request));
  }

  private static void check(Operation operation) {
    key(
        switch (operation.getOperationCase()) {
          case PUT -> operation.getPut().getKey();
          case DELETE -> operation.getDelete().getKey();
          case GET -> operation.getGet().getKey();
          case OPERATION_NOT_SET ->
              throw FakeRefusal.invalid(
                  "invalid_request", "an operation is a put, a delete or a get");
        });
  }

  private TxnResponse apply(TxnRequest request) {
    boolean holds =
        request.getCompareList().stream()
            .allMatch(comparison -> holds(comparison, keys.get(key(comparison.getKey()))));
    var operations = holds ? request.getThenList() : request.getOtherwiseList();
    operations.forEach(operation -> leases.check(operation.getPut().getLease()));
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(holds);
    for (Operation operation : operations) {
      OperationResult.Builder result = response.addResultsBuilder();
      switch (operation.getOperationCase()) {
        case PUT -> {
          var put = operation.getPut();
          result
              .getPutBuilder()
              .setVersion(
                  keys.put(
                      put.getKey(), put.getValue(), deadline(put.getTtlMillis()), put.getLease()));
        }
        case DELETE ->
            result
                .getDeleteBuilder()
                .setExisted(
                    keys.remove(operation.getDelete().getKey(), EventType.EVENT_TYPE_DELETE));
        case GET -> result.getGetBuilder();
        case OPERATION_NOT_SET -> throw new IllegalStateException("it was checked before");
      }
    }
    keys.commit();
    for (int i = 0; i < operations.size(); i++) { // reads see the state after all writes
      if (operations.get(i).hasGet()) {
        KeyValue kv = keys.read(operations.get(i).getGet().getKey(), Long.MAX_VALUE, true);
        if (kv != null) {
          response.getResultsBuilder(i).getGetBuilder().setKv(kv);
        }
      }
    }
    return response.setRevision(keys.revision()).build();
  }

  static boolean holds(Comparison comparison, @Nullable Stored now) {
    int order =
        switch (comparison.getTargetCase()) {
          case VERSION -> Long.compare(now == null ? 0 : now.version(), comparison.getVersion());
          case CREATE_REVISION ->
              Long.compare(now == null ? 0 : now.created(), comparison.getCreateRevision());
          case MOD_REVISION ->
              Long.compare(now == null ? 0 : now.modified(), comparison.getModRevision());
          case VALUE -> {
            if (now == null) {
              yield Integer.MIN_VALUE;
            }
            int values =
                ByteString.unsignedLexicographicalComparator()
                    .compare(now.value(), comparison.getValue());
            yield Integer.signum(values);
          }
          case LEASE -> Long.compare(now == null ? 0 : now.lease(), comparison.getLease());
          case TARGET_NOT_SET ->
              throw FakeRefusal.invalid(
                  "invalid_request",
                  "a comparison names a version, a create_revision, a mod_revision, a value or a"
                      + " lease");
        };
    if (order == Integer.MIN_VALUE) {
      return false; // no comparison with the value of a missing key holds
    }
    return switch (comparison.getRelation()) {
      case RELATION_UNSPECIFIED, RELATION_EQUAL -> order == 0;
      case RELATION_NOT_EQUAL -> order != 0;
      case RELATION_LESS -> order < 0;
      case RELATION_GREATER -> order > 0;
      case UNRECOGNIZED ->
          throw FakeRefusal.invalid("invalid_request", "this server knows no such relation");
    };
  }
}
