package io.raftkv.adapters.storage.value;

import io.raftkv.adapters.storage.codec.HistoryBlockCodec;
import io.raftkv.domain.history.BlockStore;
import io.raftkv.domain.history.HistoryCodec;
import io.raftkv.domain.key.Value;

/** The store of the history's blocks on a node without value files: the heap. */
final class HeapBlocks implements BlockStore {
  private final HistoryCodec codec = new HistoryBlockCodec(null);

  @Override
  public HistoryCodec codec() {
    return codec;
  }

  @Override
  public int attachedBytes() {
    return Integer.MAX_VALUE;
  }

  @Override
  public boolean isInHeap() {
    return true;
  }

  @Override
  public Value keepBlock(Value bytes) {
    return bytes;
  }

  @Override
  public void writeBlock(Value kept) {}

  @Override
  public void awaitRoom() {}
}
