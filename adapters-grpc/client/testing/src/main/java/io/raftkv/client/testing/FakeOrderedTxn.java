package io.raftkv.client.testing;

import com.google.protobuf.ByteString;
import io.raftkv.client.testing.FakeKeys.Stored;
import io.raftkv.protocol.v1.Comparison;
import io.raftkv.protocol.v1.EventType;
import io.raftkv.protocol.v1.KeyRange;
import io.raftkv.protocol.v1.KeyValue;
import io.raftkv.protocol.v1.OrderedOperation;
import io.raftkv.protocol.v1.OrderedOperationResult;
import io.raftkv.protocol.v1.OrderedTxn;
import io.raftkv.protocol.v1.OrderedTxnResponse;
import io.raftkv.protocol.v1.OrderedTxnResult;
import io.raftkv.protocol.v1.RangeComparison;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * A run of an ordered transaction in the fake store. All comparisons are evaluated and all writes
 * are checked before the first write.
 */
final class FakeOrderedTxn {
  private static final int LIST_MAX = 128;

  private final FakeStore store;
  private final FakeKeys keys;
  private final OrderedTxn txn;
  private final IdentityHashMap<OrderedTxn, Boolean> decisions = new IdentityHashMap<>();
  private final Set<ByteString> written = new HashSet<>();
  private final List<KeyRange> deleted = new ArrayList<>();

  FakeOrderedTxn(FakeStore store, OrderedTxn txn) {
    this.store = store;
    this.keys = store.keys;
    this.txn = txn;
  }

  OrderedTxnResponse run() {
    evaluate(txn);
    checkAll(txn);
    OrderedTxnResult result = apply(txn);
    keys.commit();
    return OrderedTxnResponse.newBuilder().setRevision(keys.revision()).setResult(result).build();
  }

  private void evaluate(OrderedTxn one) {
    for (List<?> list : List.of(one.getCompareList(), one.getThenList(), one.getOtherwiseList())) {
      if (list.size() > LIST_MAX) {
        throw FakeRefusal.invalid(
            "too_many_operations", "a list has at most " + LIST_MAX + " operations");
      }
    }
    decisions.put(one, one.getCompareList().stream().allMatch(this::holds));
    for (OrderedOperation operation : chosen(one)) {
      if (operation.hasTxn()) {
        evaluate(operation.getTxn());
      }
    }
  }

  private List<OrderedOperation> chosen(OrderedTxn one) {
    return succeeds(one) ? one.getThenList() : one.getOtherwiseList();
  }

  private boolean succeeds(OrderedTxn one) {
    return Objects.requireNonNull(decisions.get(one));
  }

  private boolean holds(RangeComparison range) {
    Comparison.Builder comparison = Comparison.newBuilder().setRelation(range.getRelation());
    switch (range.getTargetCase()) {
      case VERSION -> comparison.setVersion(range.getVersion());
      case CREATE_REVISION -> comparison.setCreateRevision(range.getCreateRevision());
      case MOD_REVISION -> comparison.setModRevision(range.getModRevision());
      case VALUE -> comparison.setValue(range.getValue());
      case LEASE -> comparison.setLease(range.getLease());
      case TARGET_NOT_SET -> {} // is refused below
    }
    Comparison each = comparison.build();
    List<Stored> found =
        keys.keysIn(range.getRange(), false).stream()
            .map(keys::get)
            .filter(Objects::nonNull)
            .toList();
    return found.isEmpty()
        ? FakeStore.holds(each, null)
        : found.stream().allMatch(stored -> FakeStore.holds(each, stored));
  }

  private void checkAll(OrderedTxn one) {
    for (OrderedOperation operation : chosen(one)) {
      switch (operation.getOperationCase()) {
        case PUT -> check(operation.getPut());
        case DELETE -> {
          KeyRange range = operation.getDelete().getRange();
          FakeStore.checkConfirmed(range, operation.getDelete().getAll());
          deleted.add(range);
        }
        case RANGE -> FakeStore.limit(operation.getRange().getLimit());
        case TXN -> checkAll(operation.getTxn());
        case OPERATION_NOT_SET ->
            throw FakeRefusal.invalid(
                "invalid_request", "an operation is a put, a delete, a range or a txn");
      }
    }
    if (written.stream()
        .anyMatch(key -> deleted.stream().anyMatch(range -> FakeKeys.contains(range, key)))) {
      throw duplicateKey();
    }
  }

  private void check(OrderedOperation.Put put) {
    store.deadline(put.getTtlMillis());
    store.leases.check(put.getLease());
    if (!written.add(FakeStore.key(put.getKey()))) {
      throw duplicateKey();
    }
    if ((put.getKeepValue() || put.getKeepLifetime()) && keys.get(put.getKey()) == null) {
      throw FakeRefusal.keyNotFound();
    }
  }

  private static FakeRefusal duplicateKey() {
    return FakeRefusal.invalid(
        "duplicate_key", "a transaction writes a key once, and does not delete it too");
  }

  private OrderedTxnResult apply(OrderedTxn one) {
    OrderedTxnResult.Builder result = OrderedTxnResult.newBuilder().setSucceeded(succeeds(one));
    for (OrderedOperation operation : chosen(one)) {
      OrderedOperationResult.Builder done = result.addResultsBuilder();
      switch (operation.getOperationCase()) {
        case PUT -> done.getPutBuilder().setVersion(put(operation.getPut()));
        case DELETE ->
            done.getDeleteBuilder()
                .setDeleted(
                    keys.keysIn(operation.getDelete().getRange(), false).stream()
                        .filter(key -> keys.remove(key, EventType.EVENT_TYPE_DELETE))
                        .count());
        case RANGE -> done.setRange(read(operation.getRange()));
        case TXN -> done.setTxn(apply(operation.getTxn()));
        case OPERATION_NOT_SET -> throw new IllegalStateException("it was checked before");
      }
    }
    return result.build();
  }

  private long put(OrderedOperation.Put put) {
    Stored before = keys.get(put.getKey());
    ByteString value = put.getValue();
    long deadline = store.deadline(put.getTtlMillis());
    long lease = put.getLease();
    if (before != null && put.getKeepValue()) {
      value = before.value();
    }
    if (before != null && put.getKeepLifetime()) {
      deadline = before.deadline();
      lease = before.lease();
    }
    return keys.put(put.getKey(), value, deadline, lease);
  }

  private OrderedOperationResult.Range read(OrderedOperation.Range range) {
    int limit = FakeStore.limit(range.getLimit());
    OrderedOperationResult.Range.Builder result = OrderedOperationResult.Range.newBuilder();
    long total = 0;
    for (ByteString key : keys.keysIn(range.getRange(), range.getReverse())) {
      KeyValue kv = keys.read(key, Long.MAX_VALUE, true);
      if (kv != null) {
        total++;
        if (total <= limit) {
          result.addKvs(kv);
        }
      }
    }
    result.setMore(total > limit);
    return range.getCount() ? result.setTotal(total).build() : result.build();
  }
}
