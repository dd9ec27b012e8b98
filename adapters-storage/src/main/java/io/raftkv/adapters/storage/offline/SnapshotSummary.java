package io.raftkv.adapters.storage.offline;

import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.hash.StateDigest;

/**
 * The summary of a snapshot that the offline tools show.
 *
 * @param index the last log entry in the snapshot
 * @param revision the revision of the store
 * @param keys the number of keys
 * @param hash the hash of the state
 * @param storeId the identity of the store, or {@link Command#NO_STORE_ID}
 * @param createdAtMillis the time when the snapshot was begun, in milliseconds since the epoch, by
 *     the node's clock
 */
@SuppressWarnings("exports") // some methods are public only for other packages of this module
public record SnapshotSummary(
    long index, long revision, long keys, StateDigest hash, long storeId, long createdAtMillis) {
  public static SnapshotSummary of(SnapshotHeader header) {
    return new SnapshotSummary(
        header.view().appliedIndex(),
        header.view().revision(),
        header.view().keys(),
        header.view().hash(),
        header.view().storeId(),
        header.createdAtMillis());
  }
}
