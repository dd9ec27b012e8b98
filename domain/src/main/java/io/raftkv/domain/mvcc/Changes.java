package io.raftkv.domain.mvcc;

import java.util.List;

/**
 * All changes of keys at one revision, as watches receive them.
 *
 * @param revision the revision that the changes created
 * @param index the index of the log entry
 * @param term the term of the log entry; 0 on a standalone server
 * @param atMillis the replicated time, in milliseconds since the epoch
 * @param changes one change for each changed key, in the order of the command; never empty
 */
public record Changes(
    long revision, long index, long term, long atMillis, List<KeyChange> changes) {
  /** The approximate memory for a revision besides its changes, in bytes. */
  private static final int OVERHEAD_BYTES = 64;

  public Changes {
    changes = List.copyOf(changes);
  }

  /**
   * Returns the approximate memory of the changes, in bytes. Each value counts with the change that
   * replaced or removed it. Until then, the value is a part of the store's current keys.
   */
  long approximateBytes() {
    long bytes = OVERHEAD_BYTES;
    for (KeyChange change : changes) {
      bytes += change.approximateBytes();
    }
    return bytes;
  }
}
