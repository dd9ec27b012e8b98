package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Each change in the history has the version that it replaced or removed. */
final class PreviousVersionTest {
  private static final Key A = Key.of("a");

  private long index;

  private void apply(StateMachine machine, Command command) {
    machine.apply(new LogEntry(++index, new CommandBatch(index, List.of(command))));
  }

  private static Command.Change put(String value) {
    return new Command.Put(A, Value.of(value), Command.NO_DEADLINE, Precondition.NONE);
  }

  private static @Nullable Value before(StateMachine machine, long revision) {
    Changes changes = machine.history().at(revision);
    assertNotNull(changes);
    VersionedValue before = changes.changes().getFirst().before();
    return before == null ? null : before.value();
  }

  @Test
  void changesKnowWhatTheyReplaced() {
    StateMachine machine = new StateMachine(new Retention(9, 1 << 20), ChangeListener.NONE);
    apply(machine, put("1"));
    apply(machine, new Command.Batch(List.of(put("2"), put("3"))));
    apply(machine, new Command.SetDeadline(A, 99));
    apply(machine, new Command.Delete(A, Precondition.NONE));
    apply(machine, put("4"));
    assertNull(before(machine, 1));
    assertEquals(Value.of("1"), before(machine, 2), "not the other write of the same revision");
    assertEquals(Value.of("3"), before(machine, 3));
    assertEquals(Value.of("3"), before(machine, 4));
    assertNull(before(machine, 5), "the key was absent");
  }

  @Test
  void compactionOfTheKeysLeavesThem() {
    StateMachine machine = new StateMachine(new Retention(50, 1 << 20), ChangeListener.NONE);
    for (int i = 1; i <= 200; i++) {
      apply(machine, put("v" + i));
      for (long kept = machine.history().floor() + 1; kept <= i; kept++) {
        assertEquals(kept == 1 ? null : Value.of("v" + (kept - 1)), before(machine, kept));
      }
    }
    assertTrue(machine.history().floor() >= 150);
  }
}
