package io.raftkv.domain.access;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a user or an API key can access: all keys, or all keys with certain prefixes.
 * Immutable.
 *
 * @param prefixes the prefixes in ascending order, none of which begins with another; null means
 *     all keys, and an empty list means no key
 * @param root the prefix that the user does not see, because the keys below it are a store of its
 *     own; null if the user sees whole keys. All prefixes begin with the root
 * @param tenancy null without a root, and if the root's whole past is its users' own, as for every
 *     root that was given out before version 2.0.0
 */
public record Scope(@Nullable List<Key> prefixes, @Nullable Key root, @Nullable Tenancy tenancy) {
  /** The largest size of the prefixes, in bytes. Every node holds all scopes in memory. */
  public static final int BYTES_MAX = 8 * 1024;

  public static final Scope ALL = new Scope(null, null, null);

  public static final Scope NONE = new Scope(List.of(), null, null);

  /**
   * Sorts the prefixes and drops each prefix that begins with another one. Rejects keys that are
   * not below the root.
   */
  public Scope {
    prefixes = prefixes == null ? null : shortest(prefixes);
    if (root != null
        && (prefixes == null || !prefixes.stream().allMatch(prefix -> isPrefix(root, prefix)))) {
      throw new IllegalArgumentException("a scope with keys that are not below its root");
    }
    if (root == null && tenancy != null) {
      throw new IllegalArgumentException("a tenancy without a root");
    }
  }

  /** Returns the scope of all keys that begin with one of the prefixes. */
  public static Scope of(Collection<Key> prefixes) {
    return new Scope(List.copyOf(prefixes), null, null);
  }

  /** Returns the scope of a user who sees the keys below the prefix as a store of its own. */
  public static Scope rootedAt(Key prefix) {
    return new Scope(List.of(prefix), prefix, null);
  }

  public Scope withTenancy(@Nullable Tenancy other) {
    return new Scope(prefixes, root, other);
  }

  /** Drops redundant prefixes. In ascending order, they follow the prefix that includes them. */
  private static List<Key> shortest(List<Key> prefixes) {
    List<Key> kept = new ArrayList<>();
    for (Key prefix : new TreeSet<>(prefixes)) {
      if (kept.isEmpty() || !isPrefix(kept.getLast(), prefix)) {
        kept.add(prefix);
      }
    }
    return List.copyOf(kept);
  }

  private static boolean isPrefix(Key prefix, Key key) {
    return prefix.sharedPrefixLength(key) == prefix.size();
  }

  /** Returns the size of the prefixes and of the root with their two-byte lengths, in bytes. */
  public int bytes() {
    int bytes = root == null ? 0 : 2 + root.size();
    if (prefixes != null) {
      for (Key prefix : prefixes) {
        bytes += 2 + prefix.size();
      }
    }
    return bytes;
  }

  /** Returns the approximate size with the tenancy, in bytes. */
  public int approximateBytes() {
    return bytes() + (tenancy == null ? 0 : tenancy.approximateBytes());
  }

  public boolean isAll() {
    return prefixes == null;
  }

  public boolean contains(Key key) {
    if (prefixes == null) {
      return true;
    }
    // Everything between a prefix and a key that begins with it begins with that prefix, too. So
    // only the last prefix that is not greater than the key can match.
    int at = Collections.binarySearch(prefixes, key);
    int last = at >= 0 ? at : -at - 2;
    return last >= 0 && isPrefix(prefixes.get(last), key);
  }

  /** Returns the keys of the scope as ranges. */
  public KeyRanges ranges() {
    return prefixes == null
        ? KeyRanges.ALL
        : new KeyRanges(
            prefixes.stream().map(prefix -> KeyRange.prefix(prefix.toByteArray())).toList());
  }

  /** Returns the scope of the keys that are in both scopes. Its root is that of either scope. */
  public Scope and(Scope other) {
    if (prefixes == null) {
      return other;
    }
    if (other.prefixes == null) {
      return this;
    }
    List<Key> shared = new ArrayList<>();
    for (Key prefix : prefixes) {
      if (other.contains(prefix)) {
        shared.add(prefix);
      }
    }
    for (Key prefix : other.prefixes) {
      if (contains(prefix)) {
        shared.add(prefix);
      }
    }
    Scope rooted = root == null ? other : this;
    return new Scope(shared, rooted.root, rooted.tenancy);
  }

  /**
   * Returns only the number of prefixes: keys can be private, and this text may end up in a log.
   */
  @Override
  public String toString() {
    return prefixes == null ? "Scope[all]" : "Scope[" + prefixes.size() + " prefixes]";
  }
}
