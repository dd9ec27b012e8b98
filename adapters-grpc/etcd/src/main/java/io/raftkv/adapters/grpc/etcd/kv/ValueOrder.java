package io.raftkv.adapters.grpc.etcd.kv;

import io.grpc.Status;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import java.util.Arrays;
import java.util.Comparator;
import java.util.IdentityHashMap;

/**
 * The order of keys by their values, for one sort. It keeps only the beginning of each value on
 * disk, and reads two values again if they begin alike. For one thread, which may wait for the
 * disk.
 */
final class ValueOrder implements Comparator<KeyEntry> {
  /** The memory for all beginnings. */
  private static final int BYTES_MAX = 16 << 20;

  /** The limit for reads of values that begin alike, which keep a thread from other scans. */
  private static final long READ_AGAIN_BYTES_MAX = 4L << 30;

  private static final int PAGE_BYTES = 4 << 10;

  private final IdentityHashMap<Value, byte[]> beginnings = new IdentityHashMap<>();
  private final int length;
  private long readAgain;

  /** Creates the order for so many keys. */
  ValueOrder(int keys) {
    length = BYTES_MAX / Math.max(1, keys);
  }

  @Override
  public int compare(KeyEntry one, KeyEntry other) {
    Value first = one.versioned().value();
    Value second = other.versioned().value();
    int end = Math.min(first.size(), second.size());
    int known = Math.min(end, length);
    int order = Arrays.compareUnsigned(beginning(first), 0, known, beginning(second), 0, known);
    if (order != 0) {
      return order;
    }
    if (known == end) {
      return Integer.compare(first.size(), second.size());
    }
    countRead(first);
    countRead(second);
    return first.compareTo(second);
  }

  private void countRead(Value value) {
    readAgain += value instanceof StoredValue ? Math.max(value.size(), PAGE_BYTES) : 0;
    if (readAgain > READ_AGAIN_BYTES_MAX) {
      throw new EtcdException(
          Status.RESOURCE_EXHAUSTED.withDescription(
              "etcdserver: the range has too many similar values on disk to sort them; ask for"
                  + " narrower ranges"));
    }
  }

  private byte[] beginning(Value value) {
    return value instanceof StoredValue
        ? beginnings.computeIfAbsent(
            value, _ -> Arrays.copyOf(value.unsafeArray(), Math.min(length, value.size())))
        : value.unsafeArray();
  }
}
