package io.raftkv.simulation.log;

import org.jspecify.annotations.Nullable;

/**
 * The files of one replica, which outlive a crash. Only committed entries are stored, so an index
 * says which ones the replica has. A voter is known by this object, as by a real folder's number.
 */
final class ReplicaDisk {
  /**
   * The entry that named the members when a leader admitted the replica; -1 for initial members.
   */
  final long admittedAt;

  long term;
  long lastIndex;

  /** The last entry that only a snapshot has. */
  long purgedIndex;

  @Nullable StoredSnapshot older;
  @Nullable StoredSnapshot newest;

  /** Whether the replica has learned that it was removed, and so stays out. */
  boolean isRemoved;

  boolean isDeleted;

  ReplicaDisk(long admittedAt) {
    this.admittedAt = admittedAt;
  }

  boolean wasAdmitted() {
    return admittedAt >= 0;
  }

  long snapshotIndex() {
    return newest == null ? 0 : newest.index();
  }

  /** Stores the replica's own snapshot, and purges the log up to the one before. */
  void add(StoredSnapshot snapshot) {
    if (snapshot.index() > snapshotIndex()) {
      purgedIndex = snapshotIndex();
      older = newest;
      newest = snapshot;
    }
  }

  /** Replaces everything by a snapshot from elsewhere. */
  void adopt(StoredSnapshot snapshot) {
    older = null;
    newest = snapshot;
    purgedIndex = snapshot.index();
    lastIndex = snapshot.index();
  }
}
