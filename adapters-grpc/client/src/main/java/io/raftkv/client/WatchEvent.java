package io.raftkv.client;

import java.util.Optional;

/**
 * A change of a key. Immutable.
 *
 * @param revision the revision of the store that made the change
 * @param entry the entry after the change; empty if the key is gone
 * @param previous the entry before the change; empty if the key did not exist, or if the query is
 *     not {@linkplain WatchQuery#withPrevious with previous entries}
 * @param isPreviousValueOmitted whether {@code previous} has no value because the previous values
 *     of the revision are too large together. The value can be read at the revision before
 */
public record WatchEvent(
    Type type,
    ByteSequence key,
    long revision,
    Optional<Entry> entry,
    Optional<Entry> previous,
    boolean isPreviousValueOmitted) {
  /** Creates a change without the entry before it. */
  public WatchEvent(Type type, ByteSequence key, long revision, Optional<Entry> entry) {
    this(type, key, revision, entry, Optional.empty(), false);
  }

  /** The type of a change. */
  public enum Type {
    /** The key was written. */
    PUT,
    /** The key was deleted. */
    DELETE,
    /** The key expired. */
    EXPIRE,
    /** The time to live of the key changed; the value and the version stayed the same. */
    TTL
  }
}
