package io.raftkv.domain.mvcc;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import org.jspecify.annotations.Nullable;

/**
 * The change of one key at one revision.
 *
 * @param now the version that the change created; a tombstone if the key was removed
 * @param conditional whether the write had a precondition, as a compare-and-set has
 * @param before the version that the change replaced or removed; null if the key was absent. It
 *     stays here when the key's older versions are dropped
 */
public record KeyChange(
    Kind kind, Key key, VersionedValue now, boolean conditional, @Nullable VersionedValue before) {
  /** The approximate memory for a change besides its key and value, in bytes. */
  static final int OVERHEAD_BYTES = 96;

  /** Creates the change that has just led to this version, which still knows the one before. */
  public KeyChange(Kind kind, Key key, VersionedValue now, boolean conditional) {
    this(kind, key, now, conditional, existing(now.previous()));
  }

  private static @Nullable VersionedValue existing(@Nullable VersionedValue previous) {
    if (previous == null || previous.isTombstone()) {
      return null;
    }
    // Clients have never seen the version that marks the end of a lease during a transfer.
    VersionedValue leased =
        previous.deadlineMillis() == VersionedValue.LEASE_ENDED_MILLIS ? previous.previous() : null;
    return leased != null && leased.lease() != Command.NO_LEASE ? leased : previous;
  }

  /** Returns the same change with other objects for its versions. */
  public KeyChange with(VersionedValue otherNow, @Nullable VersionedValue otherBefore) {
    return new KeyChange(kind, key, otherNow, conditional, otherBefore);
  }

  /** Returns 1 if the change created the key, -1 if it removed the key, and otherwise 0. */
  int keysAdded() {
    return (now.isTombstone() ? 0 : 1) - (before == null ? 0 : 1);
  }

  /** Returns the approximate memory that the history needs for the change, in bytes. */
  public long approximateBytes() {
    return OVERHEAD_BYTES + key.size() + now.bytesReplacedOf(before);
  }

  /** Works as {@link #approximateBytes()}, for a change that replaces this version's value. */
  static long approximateBytes(Key key, @Nullable VersionedValue replaced) {
    return OVERHEAD_BYTES
        + key.size()
        + (replaced == null ? 0 : MemoryEstimate.inHistory(replaced.value()));
  }

  public enum Kind {
    /** The key was written. */
    PUT,
    /** The key was deleted. */
    DELETE,
    /** The key expired. */
    EXPIRE,
    /** The key's deadline was changed. Its value and version stay the same. */
    TTL
  }
}
