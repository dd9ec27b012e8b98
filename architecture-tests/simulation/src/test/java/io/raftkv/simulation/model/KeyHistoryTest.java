package io.raftkv.simulation.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.key.Key;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which versions of a key the model lets a list or a diff show. */
final class KeyHistoryTest {
  @Test
  void aListMayMissATransactionOnlyUntilTheGroupHasAppliedIt() {
    KeyHistory history = new KeyHistory(Key.of("a"));
    Version before = Version.absent(history.key, 3);
    Version decided = Version.absent(history.key, 5);
    decided.resolvedNanos = 100;
    history.versions.addAll(List.of(before, decided));

    assertEquals(List.of(before, decided), history.listableSince(7, 99));
    assertEquals(List.of(decided), history.listableSince(7, 100));
  }
}
