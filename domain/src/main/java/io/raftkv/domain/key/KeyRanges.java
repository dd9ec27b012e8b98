package io.raftkv.domain.key;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of keys that consists of ranges. Immutable.
 *
 * @param parts the ranges in ascending order. Each has an inclusive lower bound and an exclusive
 *     upper bound, or none. Two neighbours have at least one key between them
 */
public record KeyRanges(List<KeyRange> parts) {
  public static final KeyRanges ALL = new KeyRanges(List.of(KeyRange.ALL));

  public static final KeyRanges NONE = new KeyRanges(List.of());

  private static final Key LEAST = Key.wrap(new byte[1]);

  /** Sorts the ranges, and merges those that overlap or touch. */
  public KeyRanges {
    parts = merged(parts);
  }

  /** Returns the set of all keys that are in one of the ranges. */
  public static KeyRanges of(Collection<KeyRange> ranges) {
    return new KeyRanges(List.copyOf(ranges));
  }

  private static List<KeyRange> merged(List<KeyRange> ranges) {
    List<KeyRange> ascending = new ArrayList<>(ranges.size());
    for (KeyRange range : ranges) {
      KeyRange same = halfOpen(range);
      if (same != null) {
        ascending.add(same);
      }
    }
    ascending.sort(Comparator.comparing(KeyRanges::start));
    List<KeyRange> merged = new ArrayList<>(ascending.size());
    for (KeyRange range : ascending) {
      KeyRange last = merged.isEmpty() ? null : merged.getLast();
      if (last == null || (last.to() != null && last.to().compareTo(start(range)) < 0)) {
        merged.add(range);
      } else if (last.to() != null && (range.to() == null || range.to().compareTo(last.to()) > 0)) {
        merged.set(
            merged.size() - 1, new KeyRange(last.from(), true, range.to(), range.to() == null));
      }
    }
    return List.copyOf(merged);
  }

  /** Returns the range in the form of a part, or null if it has no keys. */
  private static @Nullable KeyRange halfOpen(KeyRange range) {
    Key from = range.from();
    if (from != null && !range.fromInclusive()) {
      from = successor(from);
      if (from == null) {
        return null;
      }
    }
    Key to = range.to();
    if (to != null && range.toInclusive()) {
      to = successor(to);
    }
    if (from != null && from.equals(LEAST)) {
      from = null;
    }
    KeyRange same = new KeyRange(from, true, to, to == null);
    return to != null && start(same).compareTo(to) >= 0 ? null : same;
  }

  /** Returns the least key above this one, or null if there is none. */
  private static @Nullable Key successor(Key key) {
    byte[] bytes = key.toByteArray();
    return bytes.length < Key.MAX_BYTES
        ? Key.wrap(Arrays.copyOf(bytes, bytes.length + 1))
        : Key.afterPrefix(bytes);
  }

  private static Key start(KeyRange part) {
    return part.from() == null ? LEAST : part.from();
  }

  public boolean isAll() {
    return parts.size() == 1 && parts.getFirst().from() == null && parts.getFirst().to() == null;
  }

  public boolean isEmpty() {
    return parts.isEmpty();
  }

  public boolean contains(Key key) {
    int at = lastFrom(key);
    return at >= 0 && parts.get(at).reachesUpTo(key);
  }

  /** Returns the position of the last part that begins at or before the key, or -1. */
  private int lastFrom(Key key) {
    int low = 0;
    int high = parts.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (parts.get(middle).reachesDownTo(key)) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return high;
  }

  /** Returns whether the set has every key of the range. */
  public boolean covers(KeyRange range) {
    Key sole = range.soleKey();
    if (sole != null || isAll()) {
      return sole == null || contains(sole);
    }
    KeyRange same = halfOpen(range);
    if (same == null) {
      return true;
    }
    int at = lastFrom(start(same));
    if (at < 0) {
      return false;
    }
    Key end = parts.get(at).to();
    return end == null || (same.to() != null && same.to().compareTo(end) <= 0);
  }

  /** Returns whether the other set has all keys of this set. */
  public boolean isWithin(KeyRanges other) {
    return other.isAll() || parts.stream().allMatch(other::covers);
  }

  /** Returns the parts of the range that lie in this set, ascending and without overlaps. */
  public List<KeyRange> intersect(KeyRange range) {
    if (isAll()) {
      return range.isEmpty() ? List.of() : List.of(range);
    }
    List<KeyRange> shared = new ArrayList<>();
    int first = range.from() == null ? 0 : Math.max(0, lastFrom(range.from()));
    for (KeyRange part : parts.subList(first, parts.size())) {
      if (!range.reachesUpTo(start(part))) {
        break;
      }
      KeyRange both = part.and(range);
      if (!both.isEmpty()) {
        shared.add(both);
      }
    }
    return List.copyOf(shared);
  }

  /** Returns the set of the keys that are in both sets. */
  public KeyRanges and(KeyRanges other) {
    if (isAll()) {
      return other;
    }
    if (other.isAll()) {
      return this;
    }
    List<KeyRange> shared = new ArrayList<>();
    parts.forEach(part -> shared.addAll(other.intersect(part)));
    return new KeyRanges(shared);
  }

  /** Returns the set of the keys that are in at least one of the sets. */
  public KeyRanges or(KeyRanges other) {
    if (isAll() || other.isEmpty()) {
      return this;
    }
    if (other.isAll() || isEmpty()) {
      return other;
    }
    List<KeyRange> all = new ArrayList<>(parts);
    all.addAll(other.parts);
    return new KeyRanges(all);
  }

  /** Returns the set of the keys that are in this set and not in the range. */
  public KeyRanges without(KeyRange range) {
    KeyRange same = halfOpen(range);
    if (same == null) {
      return this;
    }
    List<KeyRange> left = new ArrayList<>();
    if (same.from() != null) {
      left.addAll(intersect(new KeyRange(null, true, same.from(), false)));
    }
    if (same.to() != null) {
      left.addAll(intersect(new KeyRange(same.to(), true, null, true)));
    }
    return new KeyRanges(left);
  }

  /** Returns only the number of parts: keys can be private, and this text may end up in a log. */
  @Override
  public String toString() {
    return isAll() ? "KeyRanges[all]" : "KeyRanges[" + parts.size() + " parts]";
  }

  /** Returns the set of all other keys. */
  public KeyRanges complement() {
    KeyRanges others = ALL;
    for (KeyRange part : parts) {
      others = others.without(part);
    }
    return others;
  }
}
