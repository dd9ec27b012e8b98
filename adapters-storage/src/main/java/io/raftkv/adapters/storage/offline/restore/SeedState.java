package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.recovery.RecoveryTarget;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** The state of a data folder, written as a seed: the snapshot that a new log starts from. */
final class SeedState implements Closeable {
  private final SpilledValues values;
  private final StateMachine machine;

  SeedState(DataKeys keys) {
    this(keys, Runtime.getRuntime().maxMemory() / 4);
  }

  /** Creates a state that keeps about so many bytes of values in the heap. */
  SeedState(DataKeys keys, long heapBytes) {
    this(new SpilledValues(keys, heapBytes, false), new Retention(0, 0));
  }

  private SeedState(SpilledValues values, Retention retention) {
    this.values = values;
    machine = new StateMachine(retention, RequestLimits.STANDARD, values, ChangeListener.NONE);
  }

  /** Returns a state that keeps the blocks of a folder's history, for {@link #writeWithHistory}. */
  static SeedState withHistory(DataKeys keys) {
    long heapBytes = Runtime.getRuntime().maxMemory();
    return new SeedState(
        new SpilledValues(keys, heapBytes / 4, true),
        new Retention(Long.MAX_VALUE, heapBytes / 8, heapBytes / 8, Long.MAX_VALUE));
  }

  /** Returns the state that a recovery fills. */
  RecoveryTarget target() {
    return RecoveryTarget.of(ReplicatedState.of(machine), null);
  }

  AppliedState view() {
    return machine.view();
  }

  StateMachine machine() {
    return machine;
  }

  /**
   * Reads all current values, and fails with an {@code UnreadableValueException} if one is damaged.
   */
  void readValues() {
    try (StateImage image = machine.image()) {
      image.scan(
          entry -> {
            var _ = entry.versioned().value().unsafeArray();
            return true;
          });
    }
  }

  /** Writes the state by {@link SnapshotFolder#writeSeed}. A new store gets a new identity. */
  SnapshotFolder.Stored write(
      SnapshotFolder snapshots, boolean isNewStore, SnapshotFolder.Step beforeNamed)
      throws IOException {
    try (StateImage image = machine.image()) {
      SnapshotHeader header = new SnapshotHeader(image.view(), System.currentTimeMillis());
      return snapshots.writeSeed(
          image, isNewStore ? header.asSeed(true) : header, List.of(), beforeNamed);
    }
  }

  /** Writes the state of the same store with its history. */
  SnapshotFolder.Stored writeWithHistory(SnapshotFolder snapshots) throws IOException {
    try (StateImage image = machine.image()) {
      SnapshotHeader header = new SnapshotHeader(image.view(), System.currentTimeMillis());
      return snapshots.writeSeedWithBlocks(image, header);
    }
  }

  /** Removes the temporary files. The values cannot be read afterwards. */
  @Override
  public void close() throws IOException {
    values.close();
  }
}
