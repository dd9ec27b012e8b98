package io.raftkv.domain.state;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.lease.LeaseTable;
import io.raftkv.domain.mvcc.BulkRemoval;
import io.raftkv.domain.mvcc.DeadlineIndex;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.RemovedKeys;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.snapshot.StateLoader;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The counts and the indexes by deadline and by lease, which follow from the keys that exist. Apply
 * thread only, except for the indexes themselves.
 */
final class LiveKeyIndexes {
  private final KeySpace keySpace;
  private final DeadlineIndex deadlines;
  private final LeaseTable leases;

  /** The keys of bulk removals that the indexes still have, but hide. */
  private final Queue<RemovedKeys> leftovers = new ConcurrentLinkedQueue<>();

  private long count;
  private long bytes;
  private long savedBytes;

  /** Creates the indexes of an empty key space. */
  LiveKeyIndexes(KeySpace keySpace) {
    this.keySpace = keySpace;
    this.deadlines = new DeadlineIndex();
    this.leases = new LeaseTable();
  }

  LiveKeyIndexes(StateLoader loaded) {
    this.keySpace = loaded.keySpace;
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
    deadlines.add(key, versioned);
    leases.attach(key, versioned);
  }

  void remove(Key key, VersionedValue versioned) {
    count--;
    bytes -= MemoryEstimate.of(key, versioned);
    savedBytes -= MemoryEstimate.saved(key, versioned);
    deadlines.remove(key, versioned);
    leases.detach(key, versioned);
  }

  void remove(BulkRemoval removal) {
    count -= removal.totals().keys();
    bytes -= removal.totals().bytes();
    savedBytes -= removal.totals().savedBytes();
    if (removal.totals().hasExpiringKeys()) {
      leftovers.addAll(removal.parts());
      checkAgainst(keySpace);
    }
  }

  private void checkAgainst(@Nullable KeySpace keys) {
    deadlines.checkAgainst(keys);
    leases.checkAgainst(keys);
  }

  /** Returns whether {@link #cleanUp} has work. Thread-safe. */
  boolean hasLeftovers() {
    return !leftovers.isEmpty();
  }

  /** Takes about so many keys of bulk removals out of the indexes. */
  void cleanUp(long keys) {
    for (long left = keys; left > 0 && hasLeftovers(); left--) {
      RemovedKeys part = leftovers.remove();
      for (int i = 0; part.totals().hasExpiringKeys() && i < part.size(); i++, left--) {
        forget(part.key(i), part.version(i));
      }
      if (!hasLeftovers()) {
        checkAgainst(null);
      }
    }
  }

  /** Removes the entries of a removed version, except those that the key has again. */
  private void forget(Key key, VersionedValue removed) {
    VersionedValue now = keySpace.newest(key);
    if (now == null || now.lease() != removed.lease()) {
      leases.detach(key, removed);
    }
    if (now == null
        || now.modRevision() != removed.modRevision()
        || now.deadlineMillis() != removed.deadlineMillis()) {
      deadlines.remove(key, removed);
    }
  }
}
