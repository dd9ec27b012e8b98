package io.raftkv.domain.mvcc;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;

/**
 * The sums of the sizes and digests of some existing keys. Each leaf of the index has them, so its
 * keys can be removed without a visit. Not thread-safe.
 */
public final class KeyTotals {
  private int keys;
  private int expiringKeys;
  private long bytes;
  private long savedBytes;
  private long keyBytes;
  private long oldValueBytes;
  private long digestHigh;
  private long digestLow;

  KeyTotals() {}

  /** Creates the totals of one key with this part of the state hash. */
  public KeyTotals(Key key, VersionedValue version, long digestHigh, long digestLow) {
    keys = 1;
    expiringKeys = version.hasDeadline() || version.lease() != Command.NO_LEASE ? 1 : 0;
    bytes = MemoryEstimate.of(key, version);
    savedBytes = MemoryEstimate.saved(key, version);
    keyBytes = key.size();
    oldValueBytes = MemoryEstimate.inHistory(version.value());
    this.digestHigh = digestHigh;
    this.digestLow = digestLow;
  }

  void add(KeyTotals other) {
    add(other, 1);
  }

  private void add(KeyTotals other, int sign) {
    keys += sign * other.keys;
    expiringKeys += sign * other.expiringKeys;
    bytes += sign * other.bytes;
    savedBytes += sign * other.savedBytes;
    keyBytes += sign * other.keyBytes;
    oldValueBytes += sign * other.oldValueBytes;
    digestHigh += sign * other.digestHigh;
    digestLow += sign * other.digestLow;
  }

  void subtract(KeyTotals other) {
    add(other, -1);
  }

  public int keys() {
    return keys;
  }

  /** Returns whether a key has a deadline or a lease. */
  public boolean hasExpiringKeys() {
    return expiringKeys > 0;
  }

  /** Returns the sum of {@link MemoryEstimate#of}. */
  public long bytes() {
    return bytes;
  }

  /** Returns the sum of {@link MemoryEstimate#saved}. */
  public long savedBytes() {
    return savedBytes;
  }

  /** Returns what the removed keys count as in the history, with this overhead for each. */
  long historyBytes(long overheadBytes) {
    return keys * overheadBytes + keyBytes + oldValueBytes;
  }

  public long digestHigh() {
    return digestHigh;
  }

  public long digestLow() {
    return digestLow;
  }
}
