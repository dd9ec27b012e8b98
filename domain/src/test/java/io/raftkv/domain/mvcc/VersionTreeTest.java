package io.raftkv.domain.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares {@link VersionTree} with the JDK's red-black tree. */
final class VersionTreeTest {
  private final StateHash hash = new StateHash();
  private final VersionTree tree = new VersionTree(hash);
  private final TreeMap<Key, VersionedValue> model = new TreeMap<>();
  private long revision;

  private static Key key(int number) {
    return Key.of(String.format("%07d", number));
  }

  private VersionedValue version() {
    revision++;
    return new VersionedValue(Value.EMPTY, 1, revision, revision, null);
  }

  private void put(Key key) {
    VersionedValue version = version();
    tree.put(key, version);
    model.put(key, version);
  }

  private void remove(Key key) {
    VersionedValue version = model.remove(key);
    if (version != null) {
      tree.remove(key, version);
    }
  }

  private static List<Key> scan(VersionTree tree, KeyRange range, boolean reverse, int limit) {
    List<Key> seen = new ArrayList<>();
    tree.scan(
        range,
        reverse,
        (keys, position, _) -> {
          seen.add(keys.get(position));
          return seen.size() < limit;
        });
    return seen;
  }

  private void assertEqualsModel() {
    assertEquals(List.copyOf(model.keySet()), scan(tree, KeyRange.ALL, false, Integer.MAX_VALUE));
    assertEquals(
        List.copyOf(model.descendingKeySet()), scan(tree, KeyRange.ALL, true, Integer.MAX_VALUE));
    for (Map.Entry<Key, VersionedValue> entry : model.entrySet()) {
      assertSame(entry.getValue(), tree.get(entry.getKey()));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void addsAndRemovesKeysLikeTheModel(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int range = random.nextInt(10, 20_000);
    for (int round = 0; round < 20; round++) {
      int removals = random.nextInt(1, 10); // out of ten, so the tree grows or shrinks
      for (int i = 0; i < 3_000; i++) {
        Key key = key(random.nextInt(range));
        if (random.nextInt(10) < removals) {
          remove(key);
        } else {
          put(key);
        }
      }
      assertEqualsModel();
      assertNull(tree.get(Key.of("x")));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void addsAndRemovesAllKeysInOrder(boolean ascending) {
    for (int i = 0; i < 10_000; i++) {
      put(key(ascending ? i : 9_999 - i));
    }
    assertEqualsModel();
    for (int i = 0; i < 10_000; i++) {
      remove(key(ascending ? i : 9_999 - i));
      if (i % 1_000 == 0) {
        assertEqualsModel();
      }
    }
    assertEquals(List.of(), scan(tree, KeyRange.ALL, false, 10));
    put(key(1));
    assertEqualsModel();
  }

  @Test
  void removesAKeyOnlyWithItsNewestVersion() {
    VersionedValue old = version();
    tree.put(key(1), old);
    VersionedValue newest = version();
    tree.put(key(1), newest);
    tree.remove(key(1), old);
    assertSame(newest, tree.get(key(1)));
    tree.remove(key(2), newest);
    tree.remove(key(1), newest);
    assertNull(tree.get(key(1)));
  }

  @Test
  void scansWithinTheBounds() {
    SplittableRandom random = new SplittableRandom(9);
    for (int i = 0; i < 2_000; i += 2) {
      put(key(i));
    }
    for (int i = 0; i < 3_000; i++) {
      Key from = bound(random);
      Key to = bound(random);
      KeyRange range = new KeyRange(from, random.nextBoolean(), to, random.nextBoolean());
      boolean reverse = random.nextBoolean();
      int limit = random.nextInt(1, 100);
      if (range.isEmpty()) {
        continue;
      }
      NavigableMap<Key, VersionedValue> part = model;
      if (from != null) {
        part = part.tailMap(from, range.fromInclusive());
      }
      if (to != null) {
        part = part.headMap(to, range.toInclusive());
      }
      List<Key> expected =
          (reverse ? part.descendingMap() : part).keySet().stream().limit(limit).toList();
      assertEquals(expected, scan(tree, range, reverse, limit), range + " " + reverse);
    }
  }

  private static @Nullable Key bound(SplittableRandom random) {
    return random.nextInt(8) == 0 ? null : key(random.nextInt(2_010));
  }

  /**
   * Checks that a reader always sees a complete tree in order. Keys with even numbers stay, and
   * keys with odd numbers are added and removed.
   */
  @Test
  void readersAlwaysSeeTheKeysThatStay() {
    for (int i = 0; i < 4_000; i += 2) {
      put(key(i));
    }
    AtomicBoolean stop = new AtomicBoolean();
    CompletableFuture<Void> reader =
        CompletableFuture.runAsync(
            () -> {
              SplittableRandom random = new SplittableRandom(1);
              while (!stop.get()) {
                List<Key> seen = scan(tree, KeyRange.ALL, false, Integer.MAX_VALUE);
                assertEquals(2_000, seen.stream().filter(VersionTreeTest::isEven).count());
                for (int i = 1; i < seen.size(); i++) {
                  assertTrue(seen.get(i - 1).compareTo(seen.get(i)) < 0);
                }
                for (int i = 0; i < 1_000; i++) {
                  assertNotNull(tree.get(key(2 * random.nextInt(2_000))));
                }
              }
            });
    SplittableRandom random = new SplittableRandom(2);
    for (int i = 0; i < 400_000 && !reader.isDone(); i++) {
      Key key = key(random.nextInt(4_000));
      if (isEven(key) || random.nextBoolean()) {
        put(key);
      } else {
        remove(key);
      }
    }
    stop.set(true);
    reader.join();
  }

  private static boolean isEven(Key key) {
    return (key.asReadOnlyBuffer().get(key.size() - 1) & 1) == 0;
  }

  @Test
  void countsThePrefixesThatLivingKeysShare() {
    String prefix = "p".repeat(100);
    for (int i = 0; i < 5_000; i++) {
      put(Key.of(prefix + key(i * 7_919 % 5_000).utf8()));
    }
    assertEquals(100 * 5_000, (double) tree.root().sharedKeyBytes(), 5 * 5_000);
    model.keySet().forEach(key -> tree.put(key, VersionedValue.tombstone(++revision, null)));
    assertEquals(0, tree.root().sharedKeyBytes());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 65, 4_000})
  void aTreeOfAppendedLeavesTakesChanges(int leaves) {
    SplittableRandom random = new SplittableRandom(leaves);
    for (int i = 0; i < leaves; i++) {
      List<KeyEntry> entries = new ArrayList<>();
      for (int left = random.nextInt(1, 25); left > 0; left--) {
        entries.add(new KeyEntry(key(2 * model.size()), version()));
        model.put(entries.getLast().key(), entries.getLast().versioned());
      }
      tree.append(TreeNode.Leaf.of(entries, new KeyTotals(), hash));
    }
    assertEqualsModel();
    int range = 3 * model.size();
    for (int i = 0; i < 5_000; i++) {
      put(key(random.nextInt(range)));
      remove(key(random.nextInt(range)));
    }
    assertEqualsModel();
    assertEquals(model.size(), tree.root().liveKeys());
  }

  @Test
  void aKeyIsAnObjectOnlyWhileItExpires() {
    Key key = key(1);
    for (long deadline : new long[] {5, 0, 5}) {
      put(key(0));
      put(key(2));
      model.put(key, VersionedValue.copy(Value.EMPTY, 1, 1, ++revision, deadline, 0));
      model.forEach(tree::put);
      assertEqualsModel();
      assertEquals(deadline == 0 ? 12 : 6, tree.root().sharedKeyBytes());
    }
    assertSame(key, scan(tree, KeyRange.of(key), false, 1).getFirst());
  }
}
