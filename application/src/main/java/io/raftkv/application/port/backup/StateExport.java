package io.raftkv.application.port.backup;

import io.raftkv.application.api.admin.Snapshot;
import io.raftkv.domain.snapshot.StateSource;
import java.io.IOException;

/** Writes snapshots that are copied elsewhere at once. Thread-safe. */
@FunctionalInterface
public interface StateExport {
  /**
   * Writes the state. The snapshot is to be opened exactly once, and is gone when its reader closes
   * it. Blocks.
   *
   * @throws IOException if the disk fails or is full, or if the state becomes void meanwhile
   */
  Snapshot write(StateSource state) throws IOException;
}
