package io.raftkv.domain.mvcc;

import io.raftkv.domain.key.Value;

/**
 * The place where a state keeps its large values. The choice is a node's own: it changes neither an
 * outcome nor the state hash. The thread that fills the state calls the methods.
 */
public interface ValueStore {
  /** The store that leaves all values in the heap. */
  ValueStore HEAP = new ValueStore() {};

  /** Returns the size from which values leave the heap. Thread-safe. */
  default int thresholdBytes() {
    return Integer.MAX_VALUE;
  }

  /**
   * Returns the value to keep in a new version: a new {@link StoredValue} if it is large enough.
   * Waits for the disk only if the given value is not in memory.
   */
  default Value keep(Value value) {
    return value.inMemory();
  }

  /** Lets the values that were kept since the last call leave the heap. They are hashed by now. */
  default void writeKept() {}

  /**
   * Waits while too many values are unwritten. The state calls this before it changes anything.
   *
   * @throws RuntimeException an {@code UncheckedIOException} if values cannot be written, and no
   *     more may wait
   */
  default void awaitRoom() {}
}
