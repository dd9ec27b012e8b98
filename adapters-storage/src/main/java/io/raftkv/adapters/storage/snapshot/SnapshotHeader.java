package io.raftkv.adapters.storage.snapshot;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.hash.AppliedState;

/**
 * The content of a snapshot file's header.
 *
 * @param view the summary of the state
 * @param createdAtMillis the time when the snapshot was begun, in milliseconds since the epoch, by
 *     the node's clock
 */
public record SnapshotHeader(AppliedState view, long createdAtMillis) {
  /**
   * Returns the header of a seed with the same state. A new log starts from a seed and counts its
   * terms from the beginning. The state also belongs to a new store.
   */
  public SnapshotHeader asSeed(boolean restored) {
    return new SnapshotHeader(
        new AppliedState(
            0,
            view.appliedIndex(),
            view.revision(),
            view.keys(),
            view.clockMillis(),
            view.hash(),
            Command.NO_STORE_ID,
            restored),
        createdAtMillis);
  }
}
