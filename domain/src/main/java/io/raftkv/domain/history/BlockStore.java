package io.raftkv.domain.history;

import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.ValueStore;
import org.jspecify.annotations.Nullable;

/** The place where a history keeps its blocks and index pages. Thread-safe. */
public interface BlockStore {
  HistoryCodec codec();

  /**
   * Returns the size from which a value is not copied into a block. Replicas with files use the
   * same.
   */
  int attachedBytes();

  /** Returns whether the blocks stay in the heap. They then copy values of any size. */
  default boolean isInHeap() {
    return false;
  }

  /** Returns the value to keep for these bytes. It stays in the heap until {@link #writeBlock}. */
  Value keepBlock(Value bytes);

  /** Lets a kept value leave the heap, now that it is a part of the state. Does not wait. */
  void writeBlock(Value kept);

  /** Works as {@link ValueStore#awaitRoom}. */
  void awaitRoom();

  /** A store of values that may take the blocks of the history, too. */
  interface Source extends ValueStore {
    /** Returns the store of the blocks; null if the records are never packed. */
    default @Nullable BlockStore blocks() {
      return null;
    }
  }
}
