package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.ownership.ShardOwnership;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that history stays within its bytes, whatever the order of sizes. */
final class HistoryBytesTest {
  private static final int LIMIT = 1_000_000;
  private static final int LARGE = 100_000;
  private static final Key ONE = Key.of("one");

  private final StateMachine machine =
      new StateMachine(new Retention(100_000, LIMIT, 2 * LIMIT), ChangeListener.NONE);

  private void apply(Command command) {
    long index = machine.view().appliedIndex() + 1;
    var _ = machine.apply(new LogEntry(index, new CommandBatch(0, List.of(command))));
  }

  private static Command.Put put(Key key, int bytes) {
    return new Command.Put(
        key, Value.wrap(new byte[bytes]), Command.NO_DEADLINE, Precondition.NONE);
  }

  private void assertKeepsAtMost(long revisions) {
    long kept = machine.view().revision() - machine.keySpace().floor();
    assertTrue(kept <= revisions, kept + " revisions are kept");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void largeVersionsDisplaceManySmallOnes(boolean deletes) {
    for (int i = 0; i < 10_000; i++) {
      apply(put(Key.of("s" + i), 1));
      apply(deletes ? new Command.Delete(Key.of("s" + i), Precondition.NONE) : put(ONE, 1));
    }
    for (int i = 0; i < 50; i++) {
      apply(put(ONE, LARGE));
      assertTrue(machine.keySpace().historyBytes() <= LIMIT, "after put " + i);
    }
    assertKeepsAtMost(LIMIT / LARGE);
  }

  @Test
  void valueThatItsOwnBatchOverwritesIsCounted() {
    for (int i = 0; i < 50; i++) {
      apply(new Command.Batch(List.of(put(ONE, LARGE), put(ONE, 1))));
    }
    assertKeepsAtMost(LIMIT / LARGE);
  }

  @Test
  void valueThatSeveralVersionsShareIsCountedOnce() {
    apply(put(ONE, LARGE));
    for (int i = 1; i <= 50; i++) {
      apply(new Command.SetDeadline(ONE, i));
    }
    assertEquals(0, machine.keySpace().floor());
    assertEquals(0, machine.history().floor());

    apply(put(ONE, 1));
    assertTrue(machine.keySpace().historyBytes() > LARGE && machine.history().bytes() > LARGE);
  }

  @Test
  void lowerLimitHoldsWithoutAWrite() {
    for (int i = 0; i < 50; i++) {
      apply(put(ONE, LARGE));
    }
    machine.retain(new Retention(100_000, 3 * LARGE));
    machine.history().trim();
    machine.keySpace().trim(machine.view().revision());
    assertKeepsAtMost(3);
    assertTrue(machine.history().bytes() <= 3 * LARGE);
  }

  @Test
  void valuesOfMovedKeysAreCounted() {
    StateHash hash = new StateHash();
    KeyApplier keys =
        new KeyApplier(
            () -> new Retention(100_000, LIMIT),
            hash,
            new ShardOwnership(hash),
            ValueStore.HEAP,
            null,
            ChangeListener.NONE);
    for (int i = 1; i <= 50; i++) {
      var _ = keys.put(put(Key.of("k" + i), LARGE));
      keys.endCommand(new LogEntry(i, new CommandBatch(0, List.of(put(ONE, 0)))), 0);
    }
    for (int i = 1; i <= 50; i++) {
      keys.transfer().discard(Key.of("k" + i), 50);
    }
    assertTrue(keys.history().floor() >= 50 - LIMIT / LARGE, "the changes hold the values");
  }

  @Test
  void aLaterPinGetsNoRoomForADeletionThatHasLeftTheHistory() {
    Command deletion = deletionOfLargeKeys();
    KeySpace keys = machine.keySpace();
    apply(put(ONE, LIMIT + LARGE)); // once it is replaced, the history stays over its limit
    try (KeySpace.Pin _ = keys.pin(51)) {
      apply(deletion);
    }
    try (KeySpace.Pin _ = keys.pin(52)) {
      for (int i = 0; i < 60; i++) {
        apply(put(ONE, LARGE));
        assertTrue(keys.historyBytes() <= 2 * LIMIT + 2 * LARGE, "after write " + i);
      }
    }
  }

  /** Writes 50 large keys, and returns their deletion. */
  private Command deletionOfLargeKeys() {
    List<Command.Change> deletes = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      apply(put(Key.of("k" + i), LARGE));
      deletes.add(new Command.Delete(Key.of("k" + i), Precondition.NONE));
    }
    return new Command.Batch(deletes);
  }

  @Test
  void pinKeepsOneDeletionOfAnySizeButNotEndlessWrites() {
    Command deletion = deletionOfLargeKeys();
    KeySpace keys = machine.keySpace();
    try (KeySpace.Pin pin = keys.pin(50)) {
      apply(deletion);
      apply(put(ONE, LARGE));
      assertTrue(pin.covers(keys, 50));
      for (int i = 0; i < 30; i++) {
        apply(put(ONE, LARGE));
      }
      assertFalse(pin.covers(keys, 50));
      assertTrue(keys.historyBytes() <= 2 * LIMIT);
    }
  }
}
