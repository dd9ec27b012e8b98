package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.value.ValueEnvironment;
import io.raftkv.adapters.storage.value.ValueOptions;
import io.raftkv.domain.history.BlockStore;
import io.raftkv.domain.history.HistoryCodec;
import io.raftkv.domain.key.Value;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The values of a state that an offline tool loads. Values in value files stay there. Large values
 * from the log or from a whole snapshot go to temporary files once a share of the heap is used. The
 * files have the data folder's encryption. For one thread.
 */
final class SpilledValues implements BlockStore.Source, Closeable {
  private static final ValueOptions OPTIONS = new ValueOptions(1 << 10, 64 << 20, 1, 4 << 20, 0);

  private final DataKeys keys;
  private final GroupValues files = new GroupValues(new ValueEnvironment(OPTIONS, Runnable::run));
  private final boolean hasBlocks;
  private long heapBytesLeft;
  private @Nullable WorkFolder folder;

  SpilledValues(DataKeys keys, long heapBytes, boolean hasBlocks) {
    this.hasBlocks = hasBlocks;
    this.keys = keys;
    this.heapBytesLeft = heapBytes;
  }

  @Override
  public @Nullable BlockStore blocks() {
    return hasBlocks ? new Blocks(files.blocks()) : null;
  }

  /** The blocks of the history, which share the room of the values. */
  private final class Blocks implements BlockStore {
    private final BlockStore usual;

    Blocks(BlockStore usual) {
      this.usual = usual;
    }

    @Override
    public HistoryCodec codec() {
      return usual.codec();
    }

    @Override
    public int attachedBytes() {
      return usual.attachedBytes();
    }

    @Override
    public Value keepBlock(Value bytes) {
      return keep(bytes);
    }

    @Override
    public void writeBlock(Value kept) {
      writeKept();
    }

    @Override
    public void awaitRoom() {
      files.awaitRoom();
    }
  }

  @Override
  public int thresholdBytes() {
    return 0;
  }

  @Override
  public Value keep(Value value) {
    heapBytesLeft -= value.size();
    if (heapBytesLeft >= 0 || value.size() < files.thresholdBytes()) {
      return value.inMemory();
    }
    if (folder == null) {
      try {
        folder = new WorkFolder(Files.createTempDirectory("raftkv-values-"));
        files.open(NioFolder.at(folder.path(), keys), List.of());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return files.keep(value);
  }

  @Override
  public void writeKept() {
    files.writeKept();
  }

  @Override
  public void awaitRoom() {
    files.awaitRoom();
  }

  @Override
  public void close() throws IOException {
    try (WorkFolder _ = folder) {
      files.discard();
    }
  }
}
