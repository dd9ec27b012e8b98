package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.Retention;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class DeleteRangeApplierTest {
  private static final KeyRange FOLDER = KeyRange.prefix(new byte[] {'a', '/'});

  private final StateMachine machine =
      new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
  private long index;

  @BeforeEach
  void fill() {
    Stream.of("a", "a/1", "a/2", "a/3", "a0", "b/1").forEach(this::put);
  }

  private void put(String key) {
    apply(new Command.Put(Key.of(key), Value.of("12345"), Command.NO_DEADLINE, Precondition.NONE));
  }

  private Outcome apply(Command command) {
    return machine
        .apply(new LogEntry(++index, new CommandBatch(index, List.of(command))))
        .getFirst();
  }

  private static Command delete(int keysAtMost, boolean whole, KeyRange... ranges) {
    return new Command.DeleteRange(List.of(ranges), keysAtMost, Long.MAX_VALUE, whole, 0);
  }

  @Test
  void deletesInKeyOrderAtOneRevisionAndNamesTheNextKey() {
    assertEquals(new Outcome.RangeDeleted(7, 2, Key.of("a/3")), apply(delete(2, false, FOLDER)));
    Changes changes = Objects.requireNonNull(machine.history().at(7));
    assertEquals(
        List.of(Key.of("a/1"), Key.of("a/2")),
        changes.changes().stream().map(KeyChange::key).toList());
    assertEquals(new Outcome.RangeDeleted(8, 1, null), apply(delete(2, false, FOLDER)));
    assertEquals(new Outcome.RangeDeleted(8, 0, null), apply(delete(2, false, FOLDER)));
    assertEquals(3, machine.view().keys());
  }

  @Test
  void deletesAllOrNothingIfAskedTo() {
    KeyRange other = KeyRange.of(Key.of("b/1"));
    assertEquals(new Outcome.TooManyKeys(), apply(delete(3, true, FOLDER, other)));
    assertEquals(6, machine.view().revision());
    assertEquals(new Outcome.RangeDeleted(7, 4, null), apply(delete(4, true, FOLDER, other)));
  }

  @Test
  void limitOfBytesAllowsOneKeyOfAnySize() {
    assertEquals(
        new Outcome.RangeDeleted(7, 2, Key.of("a/3")),
        apply(new Command.DeleteRange(List.of(FOLDER), 9, 14, false, 0)));
    assertEquals(
        new Outcome.RangeDeleted(8, 3, null),
        apply(new Command.DeleteRange(List.of(FOLDER), 9, 1, false, 2)));
  }

  @Test
  void retryContinuesAnUnfinishedRequestAndRepeatsAFinishedOne() {
    RequestId id = new RequestId("c", 1);
    assertEquals(
        new Outcome.RangeDeleted(7, 2, Key.of("a/3")),
        apply(new Command.Idempotent(id, delete(2, false, FOLDER), null)));
    Command last = new Command.DeleteRange(List.of(FOLDER), 2, Long.MAX_VALUE, false, 2);
    assertEquals(
        new Outcome.RangeDeleted(8, 3, null), apply(new Command.Idempotent(id, last, null)));
    put("a/new");
    assertEquals(
        new Outcome.RangeDeleted(8, 3, null),
        apply(new Command.Idempotent(id, delete(2, false, FOLDER), null)));
    assertEquals(
        new Outcome.RequestIdReused(),
        apply(
            new Command.Idempotent(
                id, new Command.Delete(Key.of("b/1"), Precondition.NONE), null)));
    assertEquals(4, machine.view().keys());
  }
}
