package io.raftkv.application.load;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * The key that a request names, or else the prefix that all its keys have.
 *
 * @param length the number of the key's first bytes that count
 * @param isKey whether the request names only this key
 */
public record Subject(Key key, int length, boolean isKey) {
  private static final Subject ALL = new Subject(Key.of("-"), 0, false);

  public static Subject of(Key key) {
    return new Subject(key, key.size(), true);
  }

  public static Subject of(KeyRange range) {
    Key from = range.from();
    Key to = range.to();
    if (from == null || to == null) {
      return ALL;
    }
    int shared = from.sharedPrefixLength(to);
    boolean endsWithPrefix =
        shared < from.size()
            && !range.toInclusive()
            && to.equals(Key.afterPrefix(from.copyOf(shared + 1)));
    return new Subject(from, endsWithPrefix ? shared + 1 : shared, range.soleKey() != null);
  }

  /** Returns the subject of a request that also names the other one. */
  public Subject with(@Nullable Subject other) {
    if (other == null || (isKey && other.isKey && key.equals(other.key))) {
      return this;
    }
    return new Subject(
        key, Math.min(Math.min(length, other.length), key.sharedPrefixLength(other.key)), false);
  }
}
