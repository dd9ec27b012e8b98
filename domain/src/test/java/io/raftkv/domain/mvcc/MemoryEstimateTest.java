package io.raftkv.domain.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MemoryEstimateTest {
  private final StateMachine machine =
      new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
  private long index;

  private static Command.Put put(String key, int bytes) {
    return new Command.Put(
        Key.of(key), Value.wrap(new byte[bytes]), Command.NO_DEADLINE, Precondition.NONE);
  }

  private static Command.Delete delete(String key) {
    return new Command.Delete(Key.of(key), Precondition.NONE);
  }

  private long added(Command command) {
    return MemoryEstimate.added(command, machine.keySpace(), Integer.MAX_VALUE);
  }

  /** Applies the command, and checks that it adds as much memory as predicted. */
  private long apply(Command command) {
    long before = machine.bytes();
    long predicted = added(command);
    assertTrue(MemoryEstimate.mostAdded(command) >= predicted, "mostAdded() is an upper bound");
    machine.apply(new LogEntry(++index, new CommandBatch(0, List.of(command))));
    assertEquals(predicted, machine.bytes() - before);
    return predicted;
  }

  @Test
  void aLargeValueCountsWithThePartOfItsRegionsThatItLeavesUnusable() {
    int mib = 1 << 20;
    assertEquals(mib, MemoryEstimate.ofValue(mib));
    assertEquals(8 * mib / 5, MemoryEstimate.ofValue(3 * mib / 2));
    assertEquals(4L * mib, MemoryEstimate.ofValue(3 * mib));
    assertEquals(
        8L * mib, MemoryEstimate.ofValue(4 * mib), "two values and their headers do not fit");
    assertEquals(16L * mib, MemoryEstimate.ofValue(8 * mib));
    assertEquals(apply(put("a", 0)) + 4L * mib, apply(put("b", 3 * mib)));
  }

  @Test
  void predictsTheMemoryThatACommandAdds() {
    long empty = apply(put("a", 0));
    assertTrue(empty > 100, "a key costs more than its bytes");
    assertEquals(empty + 1_000, apply(put("b", 1_000)));
    assertEquals(-400, apply(put("b", 600)));
    assertEquals(0, apply(put("b", 600)));
    assertEquals(-empty, apply(delete("a")));
    assertEquals(0, apply(delete("a")));
    assertEquals(empty + 5, apply(put("a", 5)));
    RequestId id = new RequestId("c", 1);
    assertEquals(empty + 7, apply(new Command.Idempotent(id, put("c", 7), null)));
  }

  @Test
  void countsOnlyTheLastChangeOfAKey() {
    apply(put("a", 1_000));
    assertEquals(
        -300,
        apply(new Command.Batch(List.of(delete("a"), delete("a"), put("a", 5), put("a", 700)))));
    long empty = apply(put("b", 0));
    assertEquals(
        empty - 700 - empty,
        apply(new Command.Batch(List.of(put("c", 0), delete("a"), delete("a")))));
  }

  @Test
  void countsTheLargerBranchOfATransaction() {
    apply(put("a", 1_000));
    List<Command.Change> less = List.of(delete("a"));
    List<Command.Change> more = List.of(put("a", 1_500));
    assertEquals(500, added(new Command.Txn(List.of(), less, more)));
    assertEquals(500, added(new Command.Txn(List.of(), more, less)));
    assertEquals(0, added(new Command.Txn(List.of(), less, List.of())));
  }

  @Test
  void countsTheMemoryForADeadline() {
    long empty = apply(put("a", 0));
    Command.Put brief = new Command.Put(Key.of("b"), Value.EMPTY, 1_000, Precondition.NONE);
    assertTrue(apply(brief) > empty);
    machine.apply(
        new LogEntry(
            ++index, new CommandBatch(0, List.of(new Command.SetDeadline(Key.of("b"), 0)))));
    assertEquals(2 * empty, machine.bytes());
  }
}
