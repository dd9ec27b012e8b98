package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.command.TxnTree.Write;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import java.util.List;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Range deletes and ordered transactions over keys that are attached to leases. */
final class LeasedRangesTest {
  private static final Key A = Key.of("a");
  private static final Key B = Key.of("b");

  private final StateMachine machine =
      new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
  private long index;

  @BeforeEach
  void attachTwoKeys() {
    assertEquals(new Outcome.LeaseGranted(), apply(new Command.GrantLease(7, 1_000)));
    var _ = apply(put(A, 7));
    var _ = apply(put(B, 7));
  }

  private Outcome apply(Command command) {
    return machine
        .apply(new LogEntry(++index, new CommandBatch(index, List.of(command))))
        .getFirst();
  }

  private static Command.Put put(Key key, long lease) {
    return new Command.Put(key, Value.of("v"), Command.NO_DEADLINE, Precondition.NONE, lease);
  }

  private static Command ordered(List<TxnTree.Condition> conditions, TxnTree.Step... then) {
    return new Command.OrderedTxn(new TxnTree(conditions, List.of(then), List.of()), 9);
  }

  private void assertNothingAttached() {
    assertFalse(machine.leases().keys(7).iterator().hasNext());
    assertEquals(new Outcome.LeasesEnded(3, 1, 0), apply(new Command.RevokeLease(7)));
  }

  @Test
  void rangeDeletionDetachesTheKeys() {
    assertEquals(
        new Outcome.RangeDeleted(3, 2, null),
        apply(new Command.DeleteRange(List.of(KeyRange.ALL), 9, Long.MAX_VALUE, false, 0)));
    assertNothingAttached();
  }

  @Test
  void deletionWithinATransactionDetachesTheKeys() {
    var _ = apply(ordered(List.of(), new Write.Delete(KeyRange.ALL)));
    assertNothingAttached();
  }

  @Test
  void transactionDoesNothingIfALeaseIsMissing() {
    Command command =
        ordered(List.of(), new Write.Delete(KeyRange.of(B)), new Write.Put(put(A, 8)));
    Command once = new Command.Idempotent(new RequestId("c", 1), command, null);
    assertEquals(new Outcome.LeaseNotFound(), apply(once));
    assertEquals(2, machine.view().revision());
    var _ = apply(new Command.GrantLease(8, 1_000));
    assertEquals(new Outcome.OrderedTxnApplied(3, List.of(true), List.of(1L, 2L)), apply(once));
    assertEquals(List.of(A), keys(8));
  }

  private List<Key> keys(long lease) {
    return StreamSupport.stream(machine.leases().keys(lease).spliterator(), false).toList();
  }

  @Test
  void conditionsCompareTheLease() {
    Comparison.Operand seven = new Comparison.Operand.Lease(7);
    Comparison.Operand none = new Comparison.Operand.Lease(Command.NO_LEASE);
    Command command =
        ordered(
            List.of(
                new TxnTree.Condition(KeyRange.ALL, Comparison.Relation.EQUAL, seven),
                new TxnTree.Condition(
                    KeyRange.of(Key.of("absent")), Comparison.Relation.EQUAL, none)));
    assertEquals(new Outcome.OrderedTxnApplied(2, List.of(true), List.of()), apply(command));
    var _ = apply(put(A, Command.NO_LEASE));
    assertEquals(new Outcome.OrderedTxnApplied(3, List.of(false), List.of()), apply(command));
  }
}
