package io.raftkv.domain.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.ownership.ShardOwnership;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests of a history in the heap. */
final class ChangeHistoryTest {
  private final TreeSet<Long> added = new TreeSet<>();
  private Retention limits = new Retention(2, 1 << 20);
  private final ChangeHistory history =
      new ChangeHistory(() -> limits, null, Mark.beginning(0, 0, 0));
  private final PastKeys past =
      new PastKeys(
          history,
          new KeySpace(() -> limits, new StateHash()),
          new ShardOwnership(new StateHash()).journal());

  private void add(long revision, long millis) {
    VersionedValue gone = VersionedValue.tombstone(revision, null);
    KeyChange change = new KeyChange(KeyChange.Kind.DELETE, Key.of("k"), gone, false);
    history.add(new Changes(revision, revision, 1, millis, List.of(change)), List.of());
    added.add(revision);
  }

  private void skipTo(long revision, long millis) {
    history.add(new Changes(revision, revision, 1, millis, List.of()), List.of());
  }

  /** A reader that asks for the next revision again and again must find each one. */
  @Test
  void readersPassOverWhatWasLeftOut() {
    SplittableRandom random = new SplittableRandom(7);
    limits = new Retention(5_000, 1 << 30);
    long newest = 0;
    for (int i = 0; i < 20_000; i++) {
      if (random.nextInt(50) == 0) {
        newest += random.nextLong(1, 3_000);
        skipTo(newest, 0);
      } else {
        add(++newest, 0);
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

  @Test
  void theLastDroppedRevisionKeepsItsTime() {
    add(1, 100);
    add(2, 200);
    add(3, 300);

    assertEquals(100, past.reachedMillis(history.floor()));
    assertEquals(PastKeys.GONE, past.revisionAt(99));
    assertEquals(1, past.revisionAt(199));
    assertEquals(2, past.revisionAt(200));
  }

  @Test
  void aNewBeginningIsReadableFromItsDateOn() {
    add(1, 100);
    history.dropUpTo(50);
    skipTo(50, 200);
    add(51, 300);

    assertEquals(200, past.reachedMillis(history.floor()));
    assertEquals(PastKeys.GONE, past.revisionAt(199));
    assertEquals(50, past.revisionAt(250));
  }

  @Test
  void readersUnderWayFindADroppedRevisionForTenSeconds() {
    add(1, 0);
    add(2, 0);
    add(3, 10_000);
    assertNull(history.at(1));
    assertNotNull(history.cached(1));

    add(4, 10_001);
    assertNull(history.cached(1));
  }
}
