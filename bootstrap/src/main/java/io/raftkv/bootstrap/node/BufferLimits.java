package io.raftkv.bootstrap.node;

import io.raftkv.bootstrap.config.HeapBudget;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.function.LongSupplier;

/** The limits of the buffers whose share of the heap falls once this node has a shard. */
@Singleton
public final class BufferLimits {
  private final HeapBudget heap;
  private volatile int shards; // as of the last one that was opened

  @Inject
  BufferLimits(HeapBudget heap) {
    this.heap = heap;
  }

  void opened(int shardsNow) {
    shards = Math.max(1, shardsNow);
  }

  int groups() {
    return 1 + shards;
  }

  public LongSupplier of(HeapBudget.Buffer buffer) {
    long alone = heap.limit(buffer, false);
    long shared = heap.limit(buffer, true);
    return () -> shards > 0 ? shared : alone;
  }
}
