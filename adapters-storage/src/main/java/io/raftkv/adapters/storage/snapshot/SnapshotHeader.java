package io.raftkv.adapters.storage.snapshot;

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
   * Returns the same header for a restored state. A new log starts from that state and counts its
   * terms from the beginning. The state also belongs to a new store.
   */
  SnapshotHeader asRestored() {
    return new SnapshotHeader(view.asRestored(), createdAtMillis);
  }
}
