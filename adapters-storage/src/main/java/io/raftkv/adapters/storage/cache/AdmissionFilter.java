package io.raftkv.adapters.storage.cache;

import io.raftkv.domain.key.Key;

/**
 * The admission filter of the read cache, which remembers the keys that were read lately. It holds
 * a hash of each key, and forgets one when another key takes its slot, so it is wrong now and then.
 *
 * <p>Thread-safe. Threads may overwrite each other's entries, which only makes the filter forget a
 * key.
 */
final class AdmissionFilter {
  /** The number of hashes for each key that the cache can hold. */
  private static final int HASHES_PER_ENTRY = 4;

  private static final int HASHES_MIN = 1 << 10;
  private static final int HASHES_MAX = 1 << 20;

  private final int[] hashes;

  /** Creates an empty filter for a cache with so many entries at most. */
  AdmissionFilter(long cacheEntries) {
    int wanted = Math.clamp(cacheEntries, 1, HASHES_MAX) * HASHES_PER_ENTRY;
    int size = Math.clamp(wanted, HASHES_MIN, HASHES_MAX);
    hashes = new int[Integer.highestOneBit(size)];
  }

  /** Notes a read of the key, and returns whether the key was read lately. */
  boolean isRepeated(Key key) {
    int hash = key.hashCode() * 0x9E3779B9; // spreads the bits of similar keys
    int slot = hash >>> Integer.numberOfLeadingZeros(hashes.length - 1);
    boolean repeated = hashes[slot] == hash;
    hashes[slot] = hash;
    return repeated;
  }
}
