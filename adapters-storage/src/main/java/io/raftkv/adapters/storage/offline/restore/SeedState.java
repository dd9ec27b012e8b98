package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.recovery.RecoveryTarget;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StandbyRole;
import io.raftkv.domain.state.StateMachine;
import java.io.Closeable;
import java.io.IOException;

/** The state of a data folder, written as a seed: the snapshot that a new log starts from. */
final class SeedState implements Closeable {
  private final SpilledValues values;
  private final StateMachine machine;
  private final ReplicatedState state;

  SeedState(DataKeys keys) {
    this(keys, Runtime.getRuntime().maxMemory() / 4);
  }

  /** Creates a state that keeps about so many bytes of values in the heap. */
  SeedState(DataKeys keys, long heapBytes) {
    values = new SpilledValues(keys, heapBytes);
    machine =
        new StateMachine(new Retention(0, 0), RequestLimits.STANDARD, values, ChangeListener.NONE);
    state = ReplicatedState.of(machine);
  }

  /** Returns the state that a recovery fills. */
  ReplicatedState state() {
    return state;
  }

  RecoveryTarget target() {
    return RecoveryTarget.of(state);
  }

  ShardOwnership ownership() {
    return machine.ownership();
  }

  StandbyRole role() {
    return machine.role();
  }

  AppliedState view() {
    return machine.view();
  }

  /** Returns the users and API keys of the state. */
  AuthState authState() {
    return machine.authState();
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

  /** A way to write the state as a snapshot. */
  interface ImageWriter {
    SnapshotFolder.Written write(StateImage image, long nowMillis) throws IOException;
  }

  /**
   * Writes the snapshot and verifies it by reading it.
   *
   * @throws IOException if the disk fails or is full, or if it returns other data
   */
  SnapshotFolder.Stored write(SnapshotFolder snapshots, ImageWriter writer) throws IOException {
    SnapshotFolder.Stored stored;
    try (StateImage image = machine.image()) {
      stored = writer.write(image, System.currentTimeMillis()).stored();
    }
    try {
      SnapshotHeader read = snapshots.load(stored, new StateCheck());
      if (!read.view().hash().equals(view().hash())) {
        throw new IOException(snapshots.describe(stored) + " holds another state than was written");
      }
    } catch (MalformedBytesException e) {
      throw new IOException(
          snapshots.describe(stored) + " was written and cannot be read again: " + e.getMessage(),
          e);
    }
    return stored;
  }

  /** Removes the temporary files. The values cannot be read afterwards. */
  @Override
  public void close() throws IOException {
    values.close();
  }
}
