package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.NeededValues;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A state whose large values lie outside the heap behaves as one that has them all. */
final class StoredValuesTest {
  private static final int LARGE = 1_000;
  private static final Key KEY = Key.of("k");
  private static final Retention RETENTION = new Retention(20, 1 << 20);

  private int reads;
  private int kept;
  private boolean isDamaged;

  private final class Place implements StoredValue.Location {
    private final byte[] bytes;

    Place(byte[] bytes) {
      this.bytes = bytes;
    }

    @Override
    public byte[] read() {
      if (isDamaged) {
        throw new UnreadableValueException("damaged", new IllegalStateException());
      }
      reads++;
      return bytes;
    }

    @Override
    public byte @Nullable [] cached() {
      return null;
    }

    @Override
    public void cache(byte[] known) {}
  }

  private final ValueStore values =
      new ValueStore() {
        @Override
        public int thresholdBytes() {
          return LARGE;
        }

        @Override
        public Value keep(Value value) {
          kept += value.size() < LARGE ? 0 : 1;
          return value.size() < LARGE
              ? value
              : StoredValue.at(new Place(value.unsafeArray()), value.size(), value.size() / 100);
        }
      };
  private final StateMachine machine =
      new StateMachine(RETENTION, RequestLimits.STANDARD, values, ChangeListener.NONE);
  private final StateMachine inHeap = new StateMachine(RETENTION, ChangeListener.NONE);

  private void apply(Command command) {
    LogEntry entry =
        new LogEntry(machine.view().appliedIndex() + 1, new CommandBatch(1, List.of(command)));
    assertEquals(inHeap.apply(entry), machine.apply(entry));
    assertEquals(inHeap.view(), machine.view());
    assertEquals(inHeap.bytes(), machine.bytes());
  }

  private static Command.Put put(Key key, int bytes) {
    return new Command.Put(key, Value.wrap(new byte[bytes]), 0, Precondition.NONE);
  }

  private static Command randomCommand(SplittableRandom random) {
    Key key = Key.of("k" + random.nextInt(5));
    Command.Put put = put(key, random.nextBoolean() ? 10 : LARGE + random.nextInt(3));
    Comparison same =
        new Comparison(key, Comparison.Relation.EQUAL, new Comparison.Operand.Content(put.value()));
    return switch (random.nextInt(7)) {
      case 0 -> new Command.Delete(key, Precondition.NONE);
      case 1 -> new Command.SetDeadline(key, random.nextInt(1, 100));
      case 2 -> new Command.Txn(List.of(same), List.of(put(key, 2 * LARGE)), List.of());
      case 3 ->
          new Command.OrderedTxn(
              new TxnTree(
                  List.of(), List.of(new TxnTree.Write.Rewrite(key, null, null)), List.of()),
              10);
      case 4 -> new Command.Batch(List.of(put(key, 3 * LARGE), put));
      default -> put;
    };
  }

  @Test
  void outcomesAndHashesAreTheSameAndTheWalkMissesNoValue() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 2_000; i++) {
      apply(randomCommand(random));
      Set<Value> walked = Collections.newSetFromMap(new IdentityHashMap<>());
      assertTrue(machine.forEachStored(walked::add));
      Consumer<VersionedValue> check =
          version ->
              assertTrue(
                  version == null
                      || version.isTombstone()
                      || version.value().size() < LARGE
                      || walked.contains(version.value()));
      for (long at = machine.history().floor() + 1; at <= machine.view().revision(); at++) {
        for (KeyChange change : Objects.requireNonNull(machine.history().at(at)).changes()) {
          check.accept(change.now());
          check.accept(change.before());
        }
      }
      machine
          .keySpace()
          .scan(
              KeyRange.ALL,
              machine.keySpace().floor(),
              false,
              entry -> {
                check.accept(entry.versioned());
                return true;
              });
    }
  }

  @Test
  void onlyTheCommandsThatNeedAValueReadIt() {
    SplittableRandom random = new SplittableRandom(2);
    for (int i = 0; i < 2_000; i++) {
      Command command = randomCommand(random);
      List<StoredValue> needed =
          Objects.requireNonNull(NeededValues.of(command, machine.keySpace()));
      needed.forEach(value -> value.hold(value.unsafeArray()));
      reads = 0;
      kept = 0;
      apply(command);
      assertEquals(kept, reads, command::toString); // this store reads a new value to hash it
      needed.forEach(StoredValue::release);
    }
  }

  @Test
  void theEstimateOfTheHeapPredictsEachWrite() {
    for (int bytes : new int[] {20_000, 900, LARGE, 10, 3 << 20, 0}) {
      long before = machine.heapBytes();
      long predicted = MemoryEstimate.added(put(KEY, bytes), machine.keySpace(), LARGE);
      apply(put(KEY, bytes));
      assertEquals(before + predicted, machine.heapBytes());
      assertTrue(machine.heapBytes() < 200 + LARGE);
    }
  }

  @Test
  void aWriteThatKeepsItsValueDoesNotCopyIt() {
    apply(put(KEY, LARGE));
    kept = 0;
    apply(
        new Command.OrderedTxn(
            new TxnTree(List.of(), List.of(new TxnTree.Write.Rewrite(KEY, null, null)), List.of()),
            10));
    assertEquals(0, kept);
  }

  @Test
  void aComparisonMayNeedOnlySoManyBytes() {
    TxnTree.Condition all =
        new TxnTree.Condition(
            KeyRange.ALL,
            Comparison.Relation.NOT_EQUAL,
            new Comparison.Operand.Content(Value.EMPTY));
    Command txn = new Command.OrderedTxn(new TxnTree(List.of(all), List.of(), List.of()), 10);
    for (int i = 0; i < 5; i++) {
      assertEquals(i, Objects.requireNonNull(NeededValues.of(txn, machine.keySpace())).size());
      apply(put(Key.of("k" + i), 8 << 20));
    }
    assertNull(NeededValues.of(txn, machine.keySpace()));
  }

  @Test
  void anEntryThatFailedHalfwayIsNeverAppliedAgain() {
    apply(put(KEY, LARGE));
    LogEntry entry =
        new LogEntry(
            2, new CommandBatch(1, List.of(put(Key.of("a"), 1), new Command.SetDeadline(KEY, 5))));
    isDamaged = true;
    assertThrows(UnreadableValueException.class, () -> machine.apply(entry));

    isDamaged = false;
    assertThrows(IllegalStateException.class, () -> machine.apply(entry));
    assertThrows(IllegalStateException.class, machine::image);
  }

  @Test
  void historyLastsLongerThanInTheHeap() {
    for (int i = 0; i < 15; i++) {
      apply(put(KEY, 500_000));
    }
    assertEquals(0, machine.history().floor());
    assertTrue(inHeap.history().floor() > 10);
  }
}
