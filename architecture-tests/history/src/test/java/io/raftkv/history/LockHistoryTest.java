package io.raftkv.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.history.LockHistory.Guarded;
import io.raftkv.history.LockHistory.Held;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks small histories of a lock. */
final class LockHistoryTest {
  private final LockHistory history = new LockHistory("jobs");

  private void expect(String violation) {
    List<String> violations = history.violations();
    assertEquals(1, violations.size(), violations::toString);
    assertTrue(violations.getFirst().contains(violation), violations::toString);
  }

  @Test
  void acceptsHoldersOneAfterTheOther() {
    history.add(new Held("ann", 3, 10, 20));
    history.add(new Held("bob", 5, 20, 40)); // may have been confirmed later
    history.add(new Held("ann", 3, 15, 25));
    history.add(new Held("bob", 5, 45, 50));
    history.add(new Guarded(5, 9));
    history.add(new Guarded(3, 4));
    history.add(new Guarded(3, 6));
    history.add(new Guarded(3, 6));
    assertEquals(List.of(), history.violations());
    assertEquals(2, history.holders());
    assertEquals(3, history.writes());
  }

  @Test
  void detectsTwoHoldersWithOneToken() {
    history.add(new Held("ann", 3, 10, 20));
    history.add(new Held("bob", 3, 10, 20));
    expect("two holders");
  }

  @Test
  void detectsAFallingToken() {
    history.add(new Held("bob", 5, 10, 20));
    history.add(new Held("ann", 3, 21, 30));
    expect("went back");
  }

  @Test
  void detectsTheWriteOfAFormerHolder() {
    history.add(new Guarded(3, 4));
    history.add(new Guarded(5, 7));
    history.add(new Guarded(3, 8));
    expect("former holder write");
  }
}
