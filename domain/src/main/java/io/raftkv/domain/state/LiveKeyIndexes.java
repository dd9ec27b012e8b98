package io.raftkv.domain.state;

import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.lease.LeaseTable;
import io.raftkv.domain.mvcc.DeadlineIndex;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.VersionedValue;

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

  LiveKeyIndexes(
      StateHash hash, DeadlineIndex deadlines, LeaseTable leases, long count, long bytes) {
    this.hash = hash;
    this.deadlines = deadlines;
    this.leases = leases;
    this.count = count;
    this.bytes = bytes;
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

  /** Adds a key with this version. */
  void add(Key key, VersionedValue versioned) {
    count++;
    bytes += MemoryEstimate.of(key, versioned);
    hash.add(key, versioned);
    deadlines.add(key, versioned);
    leases.attach(key, versioned);
  }

  void remove(Key key, VersionedValue versioned) {
    count--;
    bytes -= MemoryEstimate.of(key, versioned);
    hash.remove(key, versioned);
    deadlines.remove(key, versioned);
    leases.detach(key, versioned);
  }
}
