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
    values = new SpilledValues(keys, heapBytes);
    machine =
        new StateMachine(new Retention(0, 0), RequestLimits.STANDARD, values, ChangeListener.NONE);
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

  /** Removes the temporary files. The values cannot be read afterwards. */
  @Override
  public void close() throws IOException {
    values.close();
  }
}
