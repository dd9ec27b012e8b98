package io.raftkv.application.api.admin;

import io.raftkv.domain.key.StoredValue;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The values that a node keeps on disk, in all its groups. Thread-safe; no method blocks. */
public interface StoredValues {
  /** The stored values of a node that keeps all values in the heap. */
  StoredValues NONE =
      new StoredValues() {
        @Override
        public boolean requestErasure() {
          return false;
        }

        @Override
        public Runnable pin(List<StoredValue> values) {
          return () -> {};
        }
      };

  /**
   * Lets the node erase all compacted values from its disk, in the background.
   *
   * @return false if the node cannot erase, and does nothing
   */
  boolean requestErasure();

  /** Works as {@link #requestErasure}, but completes only once the request outlasts a crash. */
  default CompletableFuture<Boolean> requestDurableErasure() {
    return CompletableFuture.completedFuture(requestErasure());
  }

  /** Works as {@link #requestDurableErasure}, unless the settings keep etcd's defrag from that. */
  default CompletableFuture<Boolean> defragment() {
    return requestDurableErasure();
  }

  /** Keeps the values readable, even after the history has dropped them, until the result runs. */
  Runnable pin(List<StoredValue> values);
}
