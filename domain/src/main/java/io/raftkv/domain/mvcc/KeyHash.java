package io.raftkv.domain.mvcc;

import io.raftkv.domain.key.Key;

/** The state hash as the key space uses it. For the thread that writes the key space. */
public interface KeyHash {
  /** Returns new totals of one key that exists, and leaves the hash as it is. */
  KeyTotals totalsOf(Key key, VersionedValue version);

  void add(KeyTotals keys);

  void remove(KeyTotals keys);
}
