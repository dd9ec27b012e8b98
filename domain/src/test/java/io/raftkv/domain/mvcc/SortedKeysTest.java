package io.raftkv.domain.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.key.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares {@link SortedKeys} with the JDK's binary search over whole keys. */
final class SortedKeysTest {
  private static final int STEPS = 3_000;

  private final SplittableRandom random = new SplittableRandom(20_261_125);

  /** Returns a random key. Such keys differ early, late, only in length, or by a trailing zero. */
  private Key key(int prefixBytes) {
    byte[] bytes = new byte[1 + random.nextInt(prefixBytes + 12)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] =
          switch (i < prefixBytes ? random.nextInt(90) : random.nextInt(4)) {
            case 0 -> 0;
            case 1 -> (byte) 0xFF;
            case 2 -> (byte) 0x80;
            default -> 'a';
          };
    }
    return Key.wrap(bytes);
  }

  private static List<Key> list(SortedKeys keys) {
    List<Key> all = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      all.add(keys.get(i));
    }
    return all;
  }

  private void assertSame(List<Key> expected, SortedKeys keys, int prefixBytes) {
    assertEquals(expected, list(keys));
    for (int i = 0; i < 10; i++) {
      Key any = key(prefixBytes);
      assertEquals(Collections.binarySearch(expected, any), keys.find(any));
    }
    for (Key each : expected) {
      assertEquals(Collections.binarySearch(expected, each), keys.find(each));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, 8, 9, 30, 150})
  void findsTheSamePositionsAsAPlainSearch(int prefixBytes) {
    TreeSet<Key> model = new TreeSet<>();
    SortedKeys keys = SortedKeys.NONE;
    for (int step = 0; step < STEPS; step++) {
      Key key = key(prefixBytes);
      int at = keys.find(key);
      if (at < 0 && keys.size() < 40) {
        model.add(key);
        keys = keys.replaced(-(at + 1), -(at + 1), key);
      } else if (at >= 0) {
        model.remove(key);
        keys = keys.replaced(at, at + 1);
      } else {
        int half = keys.size() / 2;
        Key dropped = keys.get(half);
        keys = keys.slice(0, half).followedBy(keys.slice(half + 1, keys.size()));
        model.remove(dropped);
      }
      assertSame(List.copyOf(model), keys, prefixBytes);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 8, 9, 20})
  void differentWordsHaveTheOrderOfTheirKeys(int shared) {
    byte[] prefix = new byte[shared];
    Arrays.fill(prefix, (byte) 0xFF);
    for (int i = 0; i < STEPS; i++) {
      Key one = withPrefix(prefix);
      Key other = withPrefix(prefix);
      int order = Long.compareUnsigned(one.wordAt(shared), other.wordAt(shared));
      if (order != 0) {
        assertEquals(Integer.signum(one.compareTo(other)), Integer.signum(order));
      }
    }
  }

  private Key withPrefix(byte[] prefix) {
    byte[] bytes = Arrays.copyOf(prefix, prefix.length + random.nextInt(12));
    for (int i = prefix.length; i < bytes.length; i++) {
      bytes[i] = (byte) random.nextInt(256);
    }
    return Key.wrap(bytes);
  }
}
