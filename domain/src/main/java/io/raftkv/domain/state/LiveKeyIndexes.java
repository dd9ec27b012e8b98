package io.raftkv.domain.state;

import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.lease.LeaseTable;
import io.raftkv.domain.mvcc.DeadlineIndex;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.snapshot.StateLoader;

/**
 * The counts, the hash and the indexes by deadline and by lease, which follow from the keys that
 * exist. Apply thread only, except for the indexes themselves.
 */
final class LiveKeyIndexes {
  private final StateHash hash;
  private final DeadlineIndex deadlines;
  private final LeaseTable leases;
  private long count;
  private long bytes;
  private long savedBytes;

  /** Creates the indexes of an empty key space. */
  LiveKeyIndexes(StateHash hash) {
    this.hash = hash;
    this.deadlines = new DeadlineIndex();
    this.leases = new LeaseTable();
  }

  LiveKeyIndexes(StateLoader loaded) {
    this.hash = loaded.hash;
    this.deadlines = loaded.deadlines;
    this.leases = loaded.leases;
    this.count = loaded.keys();
    this.bytes = loaded.bytes();
    this.savedBytes = loaded.savedBytes();
  }

  DeadlineIndex deadlines() {
    return deadlines;
  }

  LeaseTable leases() {
    return leases;
  }

  long count() {
    return count;
  }

  /** Returns the {@link MemoryEstimate} of the keys. */
  long bytes() {
    return bytes;
  }

  /**
   * Returns the part of {@link #bytes} that the heap is spared by packed keys and values on disk.
   */
  long savedBytes() {
    return savedBytes;
  }

  /** Adds a key with this version. */
  void add(Key key, VersionedValue versioned) {
    count++;
    bytes += MemoryEstimate.of(key, versioned);
    savedBytes += MemoryEstimate.saved(key, versioned);
    hash.add(key, versioned);
    deadlines.add(key, versioned);
    leases.attach(key, versioned);
  }

  void remove(Key key, VersionedValue versioned) {
    count--;
    bytes -= MemoryEstimate.of(key, versioned);
    savedBytes -= MemoryEstimate.saved(key, versioned);
    hash.remove(key, versioned);
    deadlines.remove(key, versioned);
    leases.detach(key, versioned);
  }
}
