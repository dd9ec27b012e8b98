package io.raftkv.domain.mvcc;

import io.raftkv.domain.key.Key;
import org.jspecify.annotations.Nullable;

/**
 * A key and its version at the revision of a scan. Immutable. An entry from a scan refers to the
 * packed keys of the index, so a list of all entries holds no copy of them.
 */
public final class KeyEntry {
  /** The {@link Key} itself, or the {@link SortedKeys} that have it at the position. */
  private final Object source;

  private final int position;
  private final VersionedValue versioned;

  public KeyEntry(Key key, VersionedValue versioned) {
    this.source = key;
    this.position = 0;
    this.versioned = versioned;
  }

  KeyEntry(SortedKeys keys, int position, VersionedValue versioned) {
    this.source = keys;
    this.position = position;
    this.versioned = versioned;
  }

  /** Returns the key, which may be a new object for each call. */
  public Key key() {
    return source instanceof SortedKeys keys ? keys.get(position) : (Key) source;
  }

  public VersionedValue versioned() {
    return versioned;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KeyEntry that
        && versioned == that.versioned
        && key().equals(that.key());
  }

  @Override
  public int hashCode() {
    return key().hashCode();
  }

  @Override
  public String toString() {
    return key() + " at revision " + versioned.modRevision();
  }
}
