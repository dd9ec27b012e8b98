package io.raftkv.domain.mvcc;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The distinct keys of one node of a {@link VersionTree}, in ascending order. Immutable.
 *
 * <p>One array holds the common prefix of the keys, and then the suffix of each. So a key is no
 * object that the garbage collector must visit, and a search reads neighbouring bytes.
 */
final class SortedKeys {
  static final SortedKeys NONE = new SortedKeys(new byte[0], new char[1], null);

  /** The longest key to pack. A longer key stays an object, which no change or scan must copy. */
  private static final int PACKED_BYTES_MAX = 128;

  private final byte[] bytes;

  /** The start of each suffix, and then the end of the last. An unpacked key has none. */
  private final char[] starts;

  /** The unpacked keys at their positions; null if all keys are packed. */
  private final @Nullable Key @Nullable [] wholeKeys;

  private SortedKeys(byte[] bytes, char[] starts, @Nullable Key @Nullable [] wholeKeys) {
    this.bytes = bytes;
    this.starts = starts;
    this.wholeKeys = wholeKeys;
  }

  /**
   * Returns whether a key is packed. The indexes of deadlines and leases need its object anyway.
   */
  static boolean packs(Key key, long deadlineMillis, long lease) {
    return key.size() <= PACKED_BYTES_MAX
        && deadlineMillis == Command.NO_DEADLINE
        && lease == Command.NO_LEASE;
  }

  static boolean packs(Key key, VersionedValue version) {
    return packs(key, version.deadlineMillis(), version.lease());
  }

  static SortedKeys of(Key key) {
    return of(key, key.size() <= PACKED_BYTES_MAX);
  }

  static SortedKeys of(Key key, VersionedValue version) {
    return of(key, packs(key, version));
  }

  private static SortedKeys of(Key key, boolean isPacked) {
    char size = (char) key.size();
    return !isPacked
        ? new SortedKeys(NONE.bytes, new char[2], new @Nullable Key[] {key})
        : new SortedKeys(key.toByteArray(), new char[] {size, size}, null);
  }

  /** Packs the keys of entries that ascend. */
  static SortedKeys of(List<KeyEntry> entries) {
    return join(
        entries.stream()
            .map(entry -> new Run(of(entry.key(), entry.versioned()), 0, 1))
            .toArray(Run[]::new));
  }

  int size() {
    return starts.length - 1;
  }

  /** Returns the length of the prefix that is stored once for all packed keys. */
  int prefixBytes() {
    return starts[0];
  }

  boolean isPacked(int position) {
    return wholeKey(position) == null;
  }

  private @Nullable Key wholeKey(int position) {
    return wholeKeys == null ? null : wholeKeys[position];
  }

  private int packedSize(int position) {
    return prefixBytes() + starts[position + 1] - starts[position];
  }

  /** Returns the key, which is a new object if the key is packed. */
  Key get(int position) {
    Key whole = wholeKey(position);
    if (whole != null) {
      return whole;
    }
    byte[] key = new byte[packedSize(position)];
    var _ = copy(position, 0, key, 0);
    return Key.wrap(key);
  }

  /** Copies a packed key without its first bytes, and returns the end of the copy. */
  private int copy(int position, int skipped, byte[] target, int at) {
    int ofPrefix = Math.max(0, prefixBytes() - skipped);
    int ofSuffix = packedSize(position) - skipped - ofPrefix;
    System.arraycopy(bytes, prefixBytes() - ofPrefix, target, at, ofPrefix);
    System.arraycopy(bytes, starts[position + 1] - ofSuffix, target, at + ofPrefix, ofSuffix);
    return at + ofPrefix + ofSuffix;
  }

  /** Returns the position of the key, or {@code -(insertion point) - 1} if it is absent. */
  int find(Key key) {
    int prefix = prefixBytes();
    int order = key.comparePart(0, Math.min(prefix, key.size()), bytes, 0, prefix);
    if (order != 0) {
      return order < 0 ? -1 : -(size() + 1);
    }
    int low = 0;
    int high = size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      Key whole = wholeKey(middle);
      order =
          whole == null
              ? key.comparePart(prefix, key.size(), bytes, starts[middle], starts[middle + 1])
              : key.compareTo(whole);
      if (order == 0) {
        return middle;
      }
      if (order > 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return -(low + 1);
  }

  /** Returns the keys with one more at the position. */
  SortedKeys with(int position, Key key) {
    return replaced(position, position, of(key));
  }

  /** Returns the keys with others in place of the positions {@code from} to {@code to - 1}. */
  SortedKeys replaced(int from, int to, SortedKeys others) {
    return join(
        new Run(this, 0, from), new Run(others, 0, others.size()), new Run(this, to, size()));
  }

  /** Returns the keys without the one at the position. */
  SortedKeys without(int position) {
    return replaced(position, position + 1, NONE);
  }

  /** Returns the keys at the positions {@code from} to {@code to - 1}. */
  SortedKeys slice(int from, int to) {
    return join(new Run(this, from, to));
  }

  /** Returns the keys at the positions whose bits are set. */
  SortedKeys only(long positions) {
    Run[] runs = new Run[Long.bitCount(positions)];
    for (int i = 0, found = 0; found < runs.length; i++) {
      if (((positions >>> i) & 1) != 0) {
        runs[found++] = new Run(this, i, i + 1);
      }
    }
    return join(runs);
  }

  /** Returns these keys followed by the given ones. */
  SortedKeys followedBy(SortedKeys next) {
    return join(new Run(this, 0, size()), new Run(next, 0, next.size()));
  }

  /** The keys at the positions {@code from} to {@code to - 1}. */
  private record Run(SortedKeys keys, int from, int to) {}

  private static SortedKeys join(Run... runs) {
    Run first = null;
    Run last = null;
    int count = 0;
    int packed = 0;
    int packedBytes = 0;
    for (Run run : runs) {
      for (int i = run.from; i < run.to; i++) {
        first = first == null ? run : first;
        last = run;
        count++;
        if (run.keys.isPacked(i)) {
          packed++;
          packedBytes += run.keys.packedSize(i);
        }
      }
    }
    if (first == null || last == null) {
      return NONE;
    }
    // The common prefix of the first and the last key is that of all keys.
    Key least = first.keys.get(first.from);
    int prefix = packed == 0 ? 0 : least.sharedPrefixLength(last.keys.get(last.to - 1));
    SortedKeys all =
        new SortedKeys(
            least.copyOf(packedBytes - (packed - 1) * prefix),
            new char[count + 1],
            packed == count ? null : new @Nullable Key[count]);
    all.starts[0] = (char) prefix;
    int position = 0;
    for (Run run : runs) {
      all.fill(position, run);
      position += run.to - run.from;
    }
    return all;
  }

  /** Writes the next keys of a new object, before any other thread can see it. */
  private void fill(int position, Run run) {
    SortedKeys source = run.keys;
    int count = run.to - run.from;
    if (wholeKeys != null && source.wholeKeys != null) {
      System.arraycopy(source.wholeKeys, run.from, wholeKeys, position, count);
    }
    int at = starts[position];
    if (source.prefixBytes() == prefixBytes()) {
      int begin = source.starts[run.from];
      System.arraycopy(source.bytes, begin, bytes, at, source.starts[run.to] - begin);
      for (int i = 1; i <= count; i++) {
        starts[position + i] = (char) (at + source.starts[run.from + i] - begin);
      }
      return;
    }
    for (int i = 0; i < count; i++) {
      if (source.isPacked(run.from + i)) {
        at = source.copy(run.from + i, prefixBytes(), bytes, at);
      }
      starts[position + i + 1] = (char) at;
    }
  }
}
