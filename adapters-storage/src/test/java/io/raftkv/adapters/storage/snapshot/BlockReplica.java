package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.codec.HistoryBlockCodec;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.history.BlockStore;
import io.raftkv.domain.history.HistoryCodec;
import io.raftkv.domain.history.HistoryPart;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A state whose history has real blocks, on a disk in memory that tests can damage. */
final class BlockReplica implements BlockStore, BlockStore.Source {
  final StateMachine state;

  /** The cache of decoded blocks. None by default, since it would hide their damage. */
  @Nullable Map<Object, byte[]> cache;

  /** Bytes on the disk. */
  static final class Place implements StoredValue.Location {
    private final byte[] bytes;
    final boolean isBlock;
    boolean isDamaged;

    Place(byte[] bytes, boolean isBlock) {
      this.bytes = bytes;
      this.isBlock = isBlock;
    }

    @Override
    public byte[] read() {
      if (isDamaged) {
        throw new UnreadableValueException("damaged", new IOException());
      }
      return bytes;
    }

    @Override
    public byte @Nullable [] cached() {
      return null;
    }

    @Override
    public void cache(byte[] read) {}
  }

  BlockReplica(Retention retention) {
    state = new StateMachine(retention, RequestLimits.STANDARD, this, ChangeListener.NONE);
  }

  static Place placeOf(Value stored) {
    return (Place) Objects.requireNonNull(((StoredValue) stored).location());
  }

  void pack() {
    while (state.packer().isDue()) {
      state.packer().packBlock();
    }
  }

  List<HistoryPart> parts() {
    List<HistoryPart> parts = new ArrayList<>();
    try (StateImage image = state.image()) {
      image.history().forEach(parts::add);
    }
    return parts;
  }

  /** Replaces the state by a snapshot of itself. */
  void restart() throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (StateImage image = state.image()) {
      var _ = SnapshotWriter.write(image, new SnapshotHeader(image.view(), 0), List.of(), out);
    }
    StateLoader loader = state.loader();
    state.install(
        loader,
        new SnapshotReader(new ByteArrayInputStream(out.toByteArray()))
            .open(SnapshotReader.WITHOUT_FILES)
            .load(loader)
            .view());
  }

  @Override
  public BlockStore blocks() {
    return this;
  }

  @Override
  public int thresholdBytes() {
    return 40;
  }

  @Override
  public int attachedBytes() {
    return 80;
  }

  @Override
  public Value keep(Value value) {
    return value.size() < thresholdBytes()
        ? value.inMemory()
        : StoredValue.at(new Place(value.unsafeArray(), false), value.size(), 0);
  }

  @Override
  public HistoryCodec codec() {
    return new HistoryBlockCodec(cache);
  }

  @Override
  public Value keepBlock(Value bytes) {
    return StoredValue.at(new Place(bytes.unsafeArray(), true), bytes.size(), 0);
  }

  @Override
  public void writeBlock(Value kept) {}

  @Override
  public void awaitRoom() {}
}
