package io.raftkv.application.namespace;

import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.domain.access.Rights;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.KeyEntry;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a caller sees: those below its root prefix, or the whole store. Below a prefix, the
 * caller's keys are those of the store without the prefix. The key that consists of the prefix
 * alone has no name there, so the caller does not see it. Immutable.
 */
public final class Namespace {
  /** The namespace of callers who see the whole store. */
  public static final Namespace NONE = new Namespace(new byte[0]);

  private final byte[] prefix;

  /** The store's keys below the root. */
  private final KeyRange below;

  private Namespace(byte[] prefix) {
    this.prefix = prefix;
    this.below =
        prefix.length == 0
            ? KeyRange.ALL
            : new KeyRange(Key.wrap(prefix), false, Key.afterPrefix(prefix), false);
  }

  /** Returns the namespace of a caller who sees the keys below the prefix; null if it sees all. */
  public static Namespace of(@Nullable Key prefix) {
    return prefix == null ? NONE : new Namespace(prefix.toByteArray());
  }

  /** Returns the store as the caller sees it. */
  public KeyValueStore over(KeyValueStore store) {
    return isNone() ? store : new NamespacedStore(store, this);
  }

  /** Returns the watches as the caller sees them. */
  public Watches over(Watches watches) {
    return isNone() ? watches : new NamespacedWatches(watches, this);
  }

  private boolean isNone() {
    return prefix.length == 0;
  }

  /** Returns the keys of the store that the caller sees. */
  public KeyRanges below() {
    return KeyRanges.of(List.of(below));
  }

  /** Returns whether the store can have a key for this key of the caller. */
  boolean hasRoomFor(Key key) {
    return key.size() <= Key.MAX_BYTES - prefix.length;
  }

  /** Returns the store's key for a key of the caller that {@linkplain #hasRoomFor has room}. */
  Key toStore(Key key) {
    byte[] bytes = Arrays.copyOf(prefix, prefix.length + key.size());
    key.asReadOnlyBuffer().get(bytes, prefix.length, key.size());
    return Key.wrap(bytes);
  }

  /** Returns the store's range for a range of the caller. */
  public KeyRange toStore(KeyRange range) {
    if (isNone()) {
      return range;
    }
    Key from = range.from();
    Key to = range.to();
    // No key of the caller is as long as a bound without room. So each key before the shortened
    // bound, and the shortened bound itself, come before the whole one.
    return new KeyRange(
            from == null ? null : shortened(from),
            range.fromInclusive() && (from == null || hasRoomFor(from)),
            to == null ? null : shortened(to),
            range.toInclusive() || (to != null && !hasRoomFor(to)))
        .and(below);
  }

  private Key shortened(Key bound) {
    return hasRoomFor(bound)
        ? toStore(bound)
        : toStore(Key.wrap(Arrays.copyOf(bound.toByteArray(), Key.MAX_BYTES - prefix.length)));
  }

  List<KeyRange> toStore(List<KeyRange> ranges) {
    return ranges.stream().map(this::toStore).filter(range -> !range.isEmpty()).toList();
  }

  KeyRanges toStore(KeyRanges ranges) {
    return KeyRanges.of(toStore(ranges.parts()));
  }

  /** Returns the caller's key for a key below the root. */
  Key toCaller(Key key) {
    byte[] bytes = key.toByteArray();
    return Key.wrap(Arrays.copyOfRange(bytes, prefix.length, bytes.length));
  }

  KeyEntry toCaller(KeyEntry entry) {
    return new KeyEntry(toCaller(entry.key()), entry.versioned());
  }

  List<KeyEntry> toCaller(List<KeyEntry> entries) {
    return entries.stream().map(this::toCaller).toList();
  }

  /** Returns the rights in terms of the caller's keys. */
  public Rights toCaller(Rights rights) {
    return isNone()
        ? rights
        : new Rights(rights.role(), toCaller(rights.readable()), toCaller(rights.writable()));
  }

  private KeyRanges toCaller(KeyRanges ranges) {
    return KeyRanges.of(ranges.intersect(below).stream().map(this::toCaller).toList());
  }

  private KeyRange toCaller(KeyRange range) {
    Key from = range.from();
    Key to = range.to();
    return new KeyRange(
        from == null || from.size() == prefix.length ? null : toCaller(from),
        range.fromInclusive() || (from != null && from.size() == prefix.length),
        to == null || !to.startsWith(prefix) ? null : toCaller(to),
        range.toInclusive() || (to != null && !to.startsWith(prefix)));
  }
}
