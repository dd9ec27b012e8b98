package io.raftkv.adapters.storage.value;

import io.raftkv.adapters.storage.codec.HistoryBlockCodec;
import io.raftkv.domain.history.BlockStore;
import io.raftkv.domain.history.HistoryCodec;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import java.util.function.Supplier;

/** Stores the blocks of a group's history among its values. */
final class ValueBlocks implements BlockStore {
  /**
   * Values up to this multiple of the threshold are compressed with the history, and then take no
   * heap.
   */
  private static final long COPIED_FACTOR = 8;

  private final ValueEnvironment environment;
  private final Supplier<ValueQueue> queue;
  private final HistoryCodec codec;

  ValueBlocks(ValueEnvironment environment, Supplier<ValueQueue> queue) {
    this.environment = environment;
    this.queue = queue;
    this.codec =
        new HistoryBlockCodec(environment.cache == null ? null : environment.cache.asMap());
  }

  @Override
  public HistoryCodec codec() {
    return codec;
  }

  @Override
  public int attachedBytes() {
    return Math.clamp(COPIED_FACTOR * environment.options.thresholdBytes(), 0, Integer.MAX_VALUE);
  }

  @Override
  public Value keepBlock(Value bytes) {
    return StoredValue.unwritten(bytes.unsafeArray(), environment.historyBytes(bytes.size()));
  }

  @Override
  public void writeBlock(Value kept) {
    queue.get().add((StoredValue) kept, false);
  }

  @Override
  public void awaitRoom() {
    queue.get().awaitRoom();
  }
}
