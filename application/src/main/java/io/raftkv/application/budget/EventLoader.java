package io.raftkv.application.budget;

import io.raftkv.domain.key.StoredValue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Loads the values on disk for the next signals of one watch, a batch at a time. Only the thread of
 * the signals uses it.
 */
final class EventLoader {
  private final Executor disk;
  private final Deque<CompletableFuture<LoadedValues>> batch = new ArrayDeque<>(0);

  EventLoader(Executor disk) {
    this.disk = disk;
  }

  /**
   * Begins to load a batch. The future completes normally once all loads have ended.
   *
   * @param signals the values of each signal
   * @param isBehind whether the watch lags. Its values would only push hot ones out of the cache
   */
  CompletableFuture<Void> load(List<List<StoredValue>> signals, boolean isBehind) {
    signals.forEach(stored -> batch.add(loadOne(stored, isBehind)));
    return CompletableFuture.allOf(batch.toArray(CompletableFuture<?>[]::new))
        .exceptionally(_ -> null); // the watch ends only at the signal that has failed
  }

  private CompletableFuture<LoadedValues> loadOne(List<StoredValue> stored, boolean isBehind) {
    // The other watchers of a single change find its values in the cache.
    return LoadedValues.load(stored, stored.size() <= 2 && !isBehind, disk);
  }

  /** Returns whether signals of the batch are left. */
  boolean hasNext() {
    return !batch.isEmpty();
  }

  /** Runs the delivery with the next signal's values in memory; false if they cannot be had. */
  boolean deliverNext(Runnable delivery) {
    CompletableFuture<LoadedValues> next = batch.remove();
    if (next.isCompletedExceptionally()) {
      return false;
    }
    LoadedValues values = next.join();
    values.hold();
    try {
      delivery.run();
    } finally {
      values.release();
    }
    return true;
  }

  void clear() {
    batch.clear();
  }
}
