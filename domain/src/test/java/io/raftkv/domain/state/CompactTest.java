package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CompactTest {
  private static final Key A = Key.of("a");

  private final StateMachine machine =
      new StateMachine(new Retention(1_000, 1 << 20), ChangeListener.NONE);
  private long index;

  private Outcome apply(Command command) {
    return machine
        .apply(new LogEntry(++index, new CommandBatch(index, List.of(command))))
        .getFirst();
  }

  private void write(int times) {
    for (int i = 0; i < times; i++) {
      apply(new Command.Put(A, Value.of("v"), Command.NO_DEADLINE, Precondition.NONE));
    }
  }

  @Test
  void revisionItselfStaysReadableAndTheOneBeforeDoesNot() {
    write(5);
    StateDigest before = machine.view().hash();
    assertEquals(new Outcome.Compacted(3), apply(new Command.Compact(3)));
    assertNotEquals(before, machine.view().hash(), "replicas compare the floor");
    assertEquals(3, machine.keySpace().floor());
    assertNotNull(machine.history().at(2), "an undo still reaches it");
    assertNotNull(machine.history().at(3), "a watch can begin here");
    assertEquals(new Outcome.AlreadyCompacted(3), apply(new Command.Compact(3)));
    assertEquals(new Outcome.AlreadyCompacted(3), apply(new Command.Compact(2)));
    assertEquals(new Outcome.RevisionNotReached(5), apply(new Command.Compact(6)));
    assertEquals(new Outcome.Compacted(5), apply(new Command.Compact(5)));
    assertEquals(5, machine.keySpace().floor());
  }

  @Test
  void laterWritesFreeTheMemoryAndNeverLowerTheFloor() {
    write(40);
    apply(new Command.Compact(39));
    for (int i = 0; i < 20; i++) {
      write(1);
      assertEquals(39, machine.keySpace().floor());
    }
    VersionedValue newest = machine.keySpace().newest(A);
    assertNotNull(newest);
    assertNull(newest.at(38), "the old versions are gone");
    assertNotNull(newest.at(39));
  }

  @Test
  void revisionsAreBumpedAboveThoseOfAnotherStoreOnce() {
    write(2);
    long other = 1L << 40;
    long revision = RevisionBump.after(other, index);
    assertEquals(new Outcome.Compacted(revision), apply(new Command.BumpRevision(other)));
    assertEquals(new Outcome.Compacted(revision), apply(new Command.BumpRevision(other)));
    write(1);
    assertEquals(revision + 1, machine.view().revision());
    assertNull(machine.history().at(2), "watches from before the leap end");
    assertNotNull(machine.history().at(revision + 1));
    assertEquals(revision, machine.keySpace().floor());
  }

  @Test
  void emptyStoreCanBeCompactedOnce() {
    assertEquals(new Outcome.Compacted(0), apply(new Command.Compact(0)));
    assertEquals(new Outcome.AlreadyCompacted(0), apply(new Command.Compact(0)));
  }
}
