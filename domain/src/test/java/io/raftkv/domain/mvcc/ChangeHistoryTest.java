package io.raftkv.domain.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.domain.key.Key;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class ChangeHistoryTest {
  private final TreeSet<Long> added = new TreeSet<>();

  private void add(ChangeHistory history, long revision) {
    VersionedValue gone = VersionedValue.tombstone(revision, null);
    KeyChange change = new KeyChange(KeyChange.Kind.DELETE, Key.of("k"), gone, false);
    history.add(new Changes(revision, revision, 1, 0, List.of(change)));
    added.add(revision);
  }

  /** A reader that asks for the next revision again and again must find each one. */
  @Test
  void readersPassOverWhatWasLeftOut() {
    SplittableRandom random = new SplittableRandom(7);
    ChangeHistory history = new ChangeHistory(() -> new Retention(5_000, 1 << 30), 0);
    long newest = 0;
    for (int i = 0; i < 20_000; i++) {
      if (random.nextInt(50) == 0) {
        newest += random.nextLong(1, 3_000);
        history.bumpTo(newest);
      } else {
        newest++;
        add(history, newest);
      }
    }
    long found = history.floor();
    int read = 0;
    while (found < added.last()) {
      found = history.afterBump(found + 1);
      assertEquals(found, added.ceiling(found), "this revision exists");
      assertEquals(found, Objects.requireNonNull(history.at(found)).revision());
      read++;
    }
    assertEquals(5_000, read);
    assertNull(history.at(added.first()));
  }
}
