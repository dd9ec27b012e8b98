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
        keys = keys.with(-(at + 1), key);
      } else if (at >= 0) {
        model.remove(key);
        keys = keys.without(at);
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
  @ValueSource(ints = {1, 20, 120, 127, 128, 70_000})
  void keepsItsKeysWhileTheCommonPrefixGrowsAndShrinks(int shared) {
    List<Key> model = new ArrayList<>();
    SortedKeys keys = SortedKeys.NONE;
    for (int step = 0; step < STEPS; step++) {
      Key key = withPrefix(random.nextInt(10) == 0 ? 1 + random.nextInt(shared) : shared);
      int at = Collections.binarySearch(model, key);
      assertEquals(at, keys.find(key));
      if (at < 0 && model.size() <= random.nextInt(8)) {
        model.add(-(at + 1), key);
        keys = keys.with(-(at + 1), key);
      } else {
        int any = random.nextInt(model.size());
        model.remove(any);
        keys = keys.without(any);
      }
      assertSame(model, keys, 3);
    }
  }

  private Key withPrefix(int shared) {
    byte[] bytes = new byte[shared + random.nextInt(12)];
    Arrays.fill(bytes, (byte) 0xFF);
    for (int i = shared; i < bytes.length; i++) {
      bytes[i] = (byte) random.nextInt(-1, 2);
    }
    return Key.wrap(bytes);
  }
}
