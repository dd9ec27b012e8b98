package io.raftkv.adapters.grpc.etcd.kv;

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

  private final IdentityHashMap<Value, byte[]> beginnings = new IdentityHashMap<>();
  private final int length;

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
    return known == end ? Integer.compare(first.size(), second.size()) : first.compareTo(second);
  }

  private byte[] beginning(Value value) {
    return value instanceof StoredValue
        ? beginnings.computeIfAbsent(
            value, _ -> Arrays.copyOf(value.unsafeArray(), Math.min(length, value.size())))
        : value.unsafeArray();
  }
}
