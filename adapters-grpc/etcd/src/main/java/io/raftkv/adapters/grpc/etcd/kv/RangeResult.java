package io.raftkv.adapters.grpc.etcd.kv;

import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.application.budget.ResponseBudget;
import io.raftkv.application.budget.ResponseValues;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.protocol.etcd.RangeResponse;
import io.raftkv.protocol.etcd.ResponseHeader;
import java.util.List;

/**
 * The content of etcd's Range response. It refers to the store's keys, so it takes little memory
 * until the response is built.
 *
 * @param count the number of keys in the whole range
 */
record RangeResult(
    ResponseHeader header, List<KeyEntry> entries, boolean withValues, boolean more, long count) {

  /** Returns the memory that the response takes at most. */
  long bytes() {
    return ResponseBudget.bytesOf(entries, withValues);
  }

  /** Returns the values of the response that lie on disk. */
  List<StoredValue> stored() {
    return withValues ? ResponseValues.of(entries) : List.of();
  }

  RangeResult withHeader(ResponseHeader other) {
    return new RangeResult(other, entries, withValues, more, count);
  }

  RangeResponse.Builder withoutKeys() {
    return RangeResponse.newBuilder().setHeader(header).setCount(count).setMore(more);
  }

  RangeResponse response() {
    RangeResponse.Builder response = withoutKeys();
    for (KeyEntry entry : entries) {
      response.addKvs(EtcdMessages.keyValue(entry, withValues));
    }
    return response.build();
  }
}
