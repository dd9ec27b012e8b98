package io.raftkv.domain.mvcc;

import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import java.util.function.Predicate;

/** A reader of the keys that one group serves, as of one revision. For one thread. */
public interface OwnedKeys extends AutoCloseable {
  /** Returns the ranges that the group serves. */
  KeyRanges ownedRanges();

  /** Returns the revision of the group at which the keys are read. */
  long revision();

  /** Returns the last log entry that the keys reflect; 0 if that is not known. */
  default long index() {
    return 0;
  }

  /** Returns a size that no key exceeds which was passed to a visitor so far, in bytes. */
  int longestKeyBytes();

  /** Returns whether keys were dropped or moved meanwhile, so that what was read is worthless. */
  boolean isVoid();

  /** Passes the keys of the range to the visitor, in order, until it returns false. */
  void scan(KeyRange range, Predicate<KeyEntry> visitor);

  @Override
  void close();
}
