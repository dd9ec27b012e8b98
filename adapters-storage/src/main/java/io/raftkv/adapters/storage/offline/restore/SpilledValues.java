package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.value.ValueEnvironment;
import io.raftkv.adapters.storage.value.ValueOptions;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.ValueStore;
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
final class SpilledValues implements ValueStore, Closeable {
  private static final ValueOptions OPTIONS = new ValueOptions(1 << 10, 64 << 20, 1, 4 << 20, 0);

  private final DataKeys keys;
  private final GroupValues files = new GroupValues(new ValueEnvironment(OPTIONS, Runnable::run));
  private long heapBytesLeft;
  private @Nullable WorkFolder folder;

  SpilledValues(DataKeys keys, long heapBytes) {
    this.keys = keys;
    this.heapBytesLeft = heapBytes;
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
