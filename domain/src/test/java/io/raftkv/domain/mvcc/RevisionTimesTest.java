package io.raftkv.domain.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests of the times at the edge of the history. */
final class RevisionTimesTest {
  private final KeySpace keys = new KeySpace(() -> new Retention(2, 1 << 20));
  private final ChangeHistory history = new ChangeHistory(() -> new Retention(2, 1 << 20), 0);

  private RevisionTimes add(long revision, long millis) {
    history.add(new Changes(revision, revision, 1, millis, List.of()));
    return new RevisionTimes(keys, history, revision, millis);
  }

  @Test
  void theLastDroppedRevisionKeepsItsTime() {
    add(1, 100);
    add(2, 200);
    RevisionTimes times = add(3, 300);

    assertEquals(100, times.oldestMillis());
    assertEquals(RevisionTimes.GONE, times.revisionAt(99));
    assertEquals(1, times.revisionAt(199));
    assertEquals(2, times.revisionAt(200));
  }

  @Test
  void aNewBeginningIsReadableFromItsDateOn() {
    add(1, 100);
    history.bumpTo(50);
    keys.beginHistoryAt(50);
    RevisionTimes times = add(51, 300);
    assertEquals(RevisionTimes.GONE, times.revisionAt(250));
    assertEquals(300, times.oldestMillis());

    keys.dateHistory(200);
    keys.dateHistory(280);

    assertEquals(200, times.oldestMillis());
    assertEquals(RevisionTimes.GONE, times.revisionAt(199));
    assertEquals(50, times.revisionAt(250));
  }
}
