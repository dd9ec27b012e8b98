package io.raftkv.domain.snapshot;

import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.history.BlockStore;
import io.raftkv.domain.history.ChangeHistory;
import io.raftkv.domain.history.HistoryPart;
import io.raftkv.domain.history.Mark;
import io.raftkv.domain.history.PartLoader;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.DeadlineIndex;
import io.raftkv.domain.mvcc.HistoryEntry;
import io.raftkv.domain.mvcc.HistoryLoader;
import io.raftkv.domain.mvcc.KeyLoader;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.standby.StandbyState;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds a state from a snapshot, unseen until the state machine installs it. Not thread-safe. */
public final class StateLoader extends StateCheck {
  public final KeySpace keySpace;
  public final DeadlineIndex deadlines = new DeadlineIndex();
  private final KeyLoader keys;
  private final HistoryLoader history;
  private final @Nullable PartLoader parts;
  private final Supplier<Retention> retention;
  private final ValueStore values;
  private final @Nullable BlockStore blocks;
  private long bytes;
  private long savedBytes;
  private @Nullable StandbyState standby;
  private IntConsumer onKey = _ -> {};

  public StateLoader(
      Supplier<Retention> retention,
      RequestLimits limits,
      ValueStore values,
      @Nullable BlockStore blocks) {
    super(limits);
    this.values = values;
    this.retention = retention;
    this.blocks = blocks;
    parts = blocks == null ? null : new PartLoader(blocks, retention, ownership.journal());
    keySpace = new KeySpace(retention, hash);
    keys = new KeyLoader(keySpace);
    history = new HistoryLoader(keySpace, retention, values);
  }

  /** Sets the listener that gets the size of each key with its value, before the key is added. */
  public void onKey(IntConsumer listener) {
    onKey = listener;
  }

  @Override
  public void add(
      Key key,
      Value value,
      long version,
      long createRevision,
      long modRevision,
      long deadlineMillis,
      long lease) {
    onKey.accept(key.size() + value.size());
    values.awaitRoom();
    load(
        key,
        VersionedValue.of(
            values.keep(value), version, createRevision, modRevision, deadlineMillis, lease, null));
    values.writeKept();
  }

  @Override
  public void add(Key key, VersionedValue.Stored stored) {
    if (stored.value().size() < values.thresholdBytes()) {
      add(
          key,
          stored.value().inMemory(),
          stored.version(),
          stored.createRevision(),
          stored.modRevision(),
          stored.deadlineMillis(),
          stored.lease());
    } else {
      onKey.accept(key.size());
      load(key, stored);
    }
  }

  private void load(Key key, VersionedValue versioned) {
    keys.add(key, versioned, check(key, versioned));
    deadlines.add(key, versioned);
    leases.attach(key, versioned);
    bytes += MemoryEstimate.of(key, versioned);
    savedBytes += MemoryEstimate.saved(key, versioned);
  }

  @Override
  public void add(HistoryEntry entry) {
    keys.flush();
    history.add(entry);
  }

  @Override
  public void add(HistoryPart part) {
    if (parts != null) {
      parts.add(part);
    }
  }

  @Override
  public void setStandby(StandbyState state) {
    standby = state;
  }

  @Override
  public void addStandbyPiece(ChangeRecord piece) {
    if (standby == null || !piece.isPiece()) {
      throw new IllegalArgumentException("a record that is no piece of a standby");
    }
    standby = standby.withPiece(piece);
  }

  public @Nullable StandbyState standby() {
    return standby;
  }

  /** Completes the key space for this view, and returns its history. */
  public ChangeHistory finish(AppliedState at) {
    keys.flush();
    List<Changes> undone = history.finish(at.revision());
    keySpace.compactTo(compacted());
    ChangeHistory packed = parts == null ? null : parts.finish(at.revision());
    if (packed != null) {
      return packed;
    }
    long millis = undone.isEmpty() ? at.clockMillis() : undone.getFirst().atMillis();
    ChangeHistory loaded =
        new ChangeHistory(
            retention,
            blocks,
            Mark.beginning(at.revision() - undone.size(), millis, at.appliedIndex()));
    undone.forEach(changes -> loaded.add(changes, List.of()));
    loaded.loaded(compacted());
    return loaded;
  }

  /** Returns the {@link MemoryEstimate} of the keys. */
  public long bytes() {
    return bytes;
  }

  /**
   * Returns the part of {@link #bytes} that the heap is spared by packed keys and values on disk.
   */
  public long savedBytes() {
    return savedBytes;
  }
}
