package io.raftkv.simulation.log;

import io.raftkv.adapters.storage.snapshot.MalformedSnapshotException;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.adapters.storage.snapshot.SnapshotReader;
import io.raftkv.adapters.storage.snapshot.SnapshotWriter;
import io.raftkv.application.api.admin.Snapshot;
import io.raftkv.application.port.NewerFormatException;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.snapshot.StateSink;
import io.raftkv.domain.snapshot.StateSource;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;

/** A snapshot in memory, in the format of the real files. */
public record StoredSnapshot(AppliedState view, Value file) {
  /** Writes a state. Fails if the state becomes void meanwhile. */
  public static StoredSnapshot of(StateSource state) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    var _ = SnapshotWriter.write(state, state.view().clockMillis(), out);
    return new StoredSnapshot(state.view(), Value.wrap(out.toByteArray()));
  }

  /** Writes a state with its history. */
  static StoredSnapshot withHistory(StateImage image) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    var _ =
        SnapshotWriter.write(
            image, new SnapshotHeader(image.view(), image.view().clockMillis()), List.of(), out);
    return of(out.toByteArray());
  }

  /** Reads a file, and verifies it. */
  public static StoredSnapshot of(byte[] file) {
    return new StoredSnapshot(load(file, new StateCheck()), Value.wrap(file));
  }

  void verify() {
    var _ = load(file.unsafeArray(), new StateCheck());
  }

  long index() {
    return view.appliedIndex();
  }

  public void installInto(ReplicatedState state) {
    StateLoader loader = state.loader();
    state.install(loader, load(file.unsafeArray(), loader));
  }

  private static AppliedState load(byte[] file, StateSink into) {
    try {
      return new SnapshotReader(new ByteArrayInputStream(file))
          .open(SnapshotReader.WITHOUT_FILES)
          .load(into)
          .view();
    } catch (IOException | MalformedSnapshotException | NewerFormatException e) {
      throw new AssertionError("a snapshot cannot be read", e);
    }
  }

  public Snapshot asSnapshot() {
    return new Snapshot(
        "snapshot-" + index(),
        index(),
        view.revision(),
        view.keys(),
        file.size(),
        () -> new ByteArrayInputStream(file.unsafeArray()));
  }
}
