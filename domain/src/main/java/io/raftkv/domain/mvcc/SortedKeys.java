package io.raftkv.domain.mvcc;

import io.raftkv.domain.key.Key;
import java.util.Arrays;

/**
 * The distinct keys of one node of a {@link VersionTree}, in ascending order. Immutable.
 *
 * <p>An array holds a word for each key: the eight bytes that follow the common prefix of all keys.
 * So a search mostly reads this one short array, and rarely has to visit a key object.
 *
 * <p>Source: P. Bohannon et al., "Main-Memory Index Structures with Fixed-Size Partial Keys"
 * (SIGMOD 2001). This is the simplest of the variants described there.
 */
final class SortedKeys {
  static final SortedKeys NONE = new SortedKeys(new Key[0], 0, new long[0]);

  /** The longest prefix to keep in words. The rest of a longer one is compared key by key. */
  private static final int SHARED_BYTES_MAX = 128;

  /** The growth of the common prefix that is worth rebuilding all words, in bytes. */
  private static final int WASTED_BYTES_MAX = 4;

  private final Key[] keys;
  private final int shared;
  private final int firstWord;
  private final long[] words;

  /**
   * Creates keys that use the given arrays.
   *
   * @param shared the length of a common prefix of all keys, in bytes
   * @param words the words of that prefix, followed by the word of each key
   */
  private SortedKeys(Key[] keys, int shared, long[] words) {
    this.keys = keys;
    this.shared = shared;
    this.firstWord = wordCount(shared);
    this.words = words;
  }

  private static int wordCount(int bytes) {
    return (bytes + Long.BYTES - 1) / Long.BYTES;
  }

  private static SortedKeys of(Key[] keys) {
    return keys.length == 0 ? NONE : of(keys, sharedBytes(keys));
  }

  private static SortedKeys of(Key[] keys, int shared) {
    int firstWord = wordCount(shared);
    long[] words = new long[firstWord + keys.length];
    for (int i = 0; i < firstWord; i++) {
      words[i] = sharedWord(keys[0], shared, i);
    }
    for (int i = 0; i < keys.length; i++) {
      words[firstWord + i] = keys[i].wordAt(shared);
    }
    return new SortedKeys(keys, shared, words);
  }

  /** Returns the length of the common prefix of the first and the last key, and so of all keys. */
  private static int sharedBytes(Key[] keys) {
    return Math.min(SHARED_BYTES_MAX, keys[0].sharedPrefixLength(keys[keys.length - 1]));
  }

  /** Returns the i-th word of the first {@code shared} bytes, with zeros after them. */
  private static long sharedWord(Key key, int shared, int i) {
    int behind = Math.max(0, (i + 1) * Long.BYTES - shared);
    return key.wordAt(i * Long.BYTES) & (-1L << (behind * Byte.SIZE));
  }

  private boolean startsWithShared(Key key) {
    for (int i = 0; i < firstWord; i++) {
      if (sharedWord(key, shared, i) != words[i]) {
        return false;
      }
    }
    return key.size() >= shared;
  }

  int size() {
    return keys.length;
  }

  Key get(int position) {
    return keys[position];
  }

  /** Returns the position of the key, or {@code -(insertion point) - 1} if it is absent. */
  int find(Key key) {
    if (!startsWithShared(key)) {
      return key.compareTo(keys[0]) < 0 ? -1 : -(keys.length + 1);
    }
    long word = key.wordAt(shared);
    int low = firstAtLeast(word, 0);
    int high = low;
    if (low < keys.length && words[firstWord + low] == word) {
      high = word == -1L ? keys.length : firstAtLeast(word + 1, low + 1);
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order = keys[middle].compareTo(key);
      if (order == 0) {
        return middle;
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return -(low + 1);
  }

  /**
   * Returns the first position, at least {@code from}, with a word that is not less than the given
   * one.
   */
  private int firstAtLeast(long word, int from) {
    int low = firstWord + from;
    int high = words.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Long.compareUnsigned(words[middle], word) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - firstWord;
  }

  /** Returns the keys with others in place of the positions {@code from} to {@code to - 1}. */
  SortedKeys replaced(int from, int to, Key... others) {
    int more = others.length - (to - from);
    Key[] all = Arrays.copyOf(keys, keys.length + more);
    System.arraycopy(others, 0, all, from, others.length);
    System.arraycopy(keys, to, all, to + more, keys.length - to);
    if (all.length == 0) {
      return NONE;
    }
    int common = from == 0 || to == keys.length ? sharedBytes(all) : shared;
    if (keys.length == 0 || common < shared || isWasteful(common)) {
      return of(all, common);
    }
    long[] allWords = Arrays.copyOf(words, words.length + more);
    for (int i = 0; i < others.length; i++) {
      allWords[firstWord + from + i] = others[i].wordAt(shared);
    }
    System.arraycopy(words, firstWord + to, allWords, firstWord + to + more, keys.length - to);
    return new SortedKeys(all, shared, allWords);
  }

  /** Returns the keys at the positions {@code from} to {@code to - 1}. */
  SortedKeys slice(int from, int to) {
    if (from == to) {
      return NONE;
    }
    Key[] some = Arrays.copyOfRange(keys, from, to);
    int common = sharedBytes(some);
    if (isWasteful(common)) {
      return of(some, common);
    }
    long[] someWords = new long[firstWord + some.length];
    System.arraycopy(words, 0, someWords, 0, firstWord);
    System.arraycopy(words, firstWord + from, someWords, firstWord, some.length);
    return new SortedKeys(some, shared, someWords);
  }

  /** Returns whether the words should be rebuilt for a longer common prefix. */
  private boolean isWasteful(int common) {
    return common - shared >= WASTED_BYTES_MAX;
  }

  /** Returns these keys followed by the given ones. */
  SortedKeys followedBy(SortedKeys next) {
    Key[] all = Arrays.copyOf(keys, keys.length + next.keys.length);
    System.arraycopy(next.keys, 0, all, keys.length, next.keys.length);
    return of(all);
  }
}
