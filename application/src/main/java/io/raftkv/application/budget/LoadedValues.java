package io.raftkv.application.budget;

import io.raftkv.domain.key.StoredValue;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Values from disk with their bytes, for a response or an event. For one thread at a time. */
final class LoadedValues {
  private final List<StoredValue> values;
  private final byte[][] bytes;

  private LoadedValues(List<StoredValue> values) {
    this.values = values;
    this.bytes = new byte[values.size()][];
  }

  /**
   * Loads the values. The future is complete at once if all are in memory, and fails if one cannot
   * be read. Does not block.
   *
   * @param caches whether a value that was read from disk is offered to the cache
   */
  static CompletableFuture<LoadedValues> load(
      List<StoredValue> values, boolean caches, Executor disk) {
    LoadedValues loaded = new LoadedValues(values);
    boolean isWhole = true;
    for (int i = 0; i < values.size(); i++) {
      byte[] known = values.get(i).peek();
      if (known == null) {
        isWhole = false;
      } else {
        loaded.bytes[i] = known;
      }
    }
    return isWhole
        ? CompletableFuture.completedFuture(loaded)
        : CompletableFuture.supplyAsync(() -> loaded.readRest(caches), disk);
  }

  private LoadedValues readRest(boolean caches) {
    // A transaction may read a key many times.
    IdentityHashMap<StoredValue, byte[]> read = new IdentityHashMap<>();
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] == null) {
        bytes[i] = read.computeIfAbsent(values.get(i), StoredValue::unsafeArray);
        if (caches) {
          values.get(i).cache(bytes[i]);
        }
      }
    }
    return this;
  }

  /** Lets the values return their bytes without the disk, until {@link #release}. */
  void hold() {
    for (int i = 0; i < bytes.length; i++) {
      values.get(i).hold(bytes[i]);
    }
  }

  void release() {
    values.forEach(StoredValue::release);
  }
}
