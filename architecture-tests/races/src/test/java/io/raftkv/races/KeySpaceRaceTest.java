package io.raftkv.races;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyCounter;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

/** Races between the writer of a key space and a reader, which must see one whole revision. */
final class KeySpaceRaceTest {
  private static final int LEAF_KEYS_MAX = 32;
  private static final Key A = Key.of("a");
  private static final Key B = Key.of("b");
  private static final Key C = Key.of("c");

  /** The keys of each revision, with the revisions that wrote them. */
  private static final List<List<String>> REVISIONS =
      List.of(List.of(), List.of("a1", "b1"), List.of("a2", "c2"));

  @Test
  void aReaderBetweenTwoStepsOfTheWriterSeesOneRevision() {
    Race.explore(
        100,
        () -> {
          Store store = new Store();
          Race.run(store::write, () -> store.read(store.published, store::isAboveFloor));
        });
  }

  @Test
  void aReaderOfThePastSeesItsRevisionOrTheFloor() {
    Race.explore(
        120,
        () -> {
          Store store = new Store();
          Race.run(store::write, () -> store.read(1, store::isAboveFloor));
        });
  }

  @Test
  void aReaderThatTheWriterOvertakesKnowsWhetherItsPinHeld() {
    Race.explore(
        30,
        () -> {
          Store store = new Store();
          Race.run(
              () -> {
                long pinned = store.published;
                try (KeySpace.Pin pin = store.keys.pin(pinned)) {
                  store.read(pinned, revision -> pin.covers(store.keys, revision));
                }
              },
              store::write);
        });
  }

  @Test
  void aReaderSeesOneRevisionWhileItsLeafSplits() {
    Race.explore(
        30,
        () -> {
          Store store = new Store();
          var _ = Race.untraced(store::fillLeaf);
          Race.run(() -> store.read(store.published, store::isAboveFloor), store::write);
        });
  }

  /** A key space at revision 1 that keeps no history, written in the state machine's order. */
  private static final class Store {
    private final Retention none = new Retention(0, 0);
    final KeySpace keys = new KeySpace(() -> none, new StateHash());
    private final KeyCounter counter = new KeyCounter(keys, _ -> null);
    volatile long published;

    Store() {
      put(A, 1);
      put(B, 1);
      publish(1);
    }

    /** Adds keys before those that are read, so that the next key splits the only leaf. */
    Store fillLeaf() {
      for (int i = 2; i < LEAF_KEYS_MAX; i++) {
        put(Key.of(Integer.toString(i)), 1);
      }
      publish(1);
      return this;
    }

    /** Replaces a version in place, deletes a key and adds one. Then drops the old versions. */
    void write() {
      put(A, 2);
      keys.add(B, VersionedValue.tombstone(2, keys.newest(B)), keys.newest(B));
      put(C, 2);
      publish(2);
    }

    private void put(Key key, long revision) {
      keys.add(
          key,
          VersionedValue.of(
              Value.EMPTY, 1, 1, revision, Command.NO_DEADLINE, Command.NO_LEASE, keys.newest(key)),
          keys.newest(key));
    }

    private void publish(long revision) {
      keys.publishCounts(revision);
      published = revision;
      keys.compact(revision);
    }

    boolean isAboveFloor(long revision) {
      return keys.floor() <= revision;
    }

    /** Scans and counts the keys, and checks the results if the revision is complete afterwards. */
    void read(long revision, LongPredicate isComplete) {
      List<String> seen = new ArrayList<>();
      keys.scan(
          KeyRange.ALL.from(A, true),
          revision,
          false,
          entry -> seen.add(entry.key().utf8() + entry.versioned().modRevision()));
      long count = counter.count(new KeyRange(A, true, B, true), revision);
      if (isComplete.test(revision)) {
        assertEquals(REVISIONS.get((int) revision), seen);
        assertEquals(seen.contains("b1") ? 2 : 1, count);
      }
    }
  }
}
