package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.Retention;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No kind of write may leave a key its fencing token, but change its place in a lock's queue. */
final class SparingLocksTest {
  private static final Key HOLDER = Key.of("job/a1");
  private static final Key ORDINARY = Key.of("job/b2");

  private final StateMachine state =
      new StateMachine(new Retention(10, 1 << 20), ChangeListener.NONE);

  private Outcome apply(Command command) {
    return state
        .apply(new LogEntry(state.view().appliedIndex() + 1, new CommandBatch(1, List.of(command))))
        .getFirst();
  }

  private static Command.Put put(Key key, long lease) {
    return new Command.Put(key, Value.of("v"), Command.NO_DEADLINE, Precondition.NONE, lease);
  }

  private static List<Command.KeyCommand> writes(Key key, long lease) {
    Command.Put put = put(key, lease);
    TxnTree.Write rewrite =
        new TxnTree.Write.Rewrite(key, null, new TxnTree.Lifetime(Command.NO_DEADLINE, lease));
    return List.of(
        put,
        new Command.Batch(List.of(new Command.Delete(key, Precondition.NONE), put)),
        new Command.Txn(List.of(), List.of(put), List.of()),
        new Command.OrderedTxn(
            new TxnTree(List.of(), List.of(new TxnTree.Write.Put(put)), List.of()), 9),
        new Command.OrderedTxn(new TxnTree(List.of(), List.of(rewrite), List.of()), 9));
  }

  @BeforeEach
  void takeTheLock() {
    List.of(
            new Command.GrantLease(0xa1, 100),
            new Command.GrantLease(0xb2, 100),
            put(ORDINARY, 0),
            put(HOLDER, 0xa1))
        .forEach(this::apply);
  }

  @ParameterizedTest
  @CsvSource({"job/a1, 0", "job/a1, 0xb2", "job/b2, 0xb2"})
  void aKeyNeitherLeavesNorJoinsAQueueByAWrite(String key, long lease) {
    for (Command.KeyCommand write : writes(Key.of(key), lease)) {
      assertTrue(Command.SparingLocks.isNeededBy(write), write::toString);
      assertEquals(new Outcome.KeyOfLock(), apply(new Command.SparingLocks(write)));
      List<KeyEntry> keys =
          Stream.of(HOLDER, ORDINARY)
              .map(one -> new KeyEntry(one, Objects.requireNonNull(state.keySpace().newest(one))))
              .toList();
      assertEquals(
          new Outcome.KeyOfLock(), new DryRun(write, keys, List.of(0xa1L, 0xb2L)).outcome());
    }
    assertEquals(2, state.view().revision());
  }

  @ParameterizedTest
  @CsvSource({"job/a1, 0xa1", "job/b2, 0xa1", "job/b2, 0", "other/a1, 0xa1"})
  void otherWritesPass(String key, long lease) {
    for (Command.KeyCommand write : writes(Key.of(key), lease)) {
      assertInstanceOf(Outcome.KeysChanged.class, apply(new Command.SparingLocks(write)));
    }
  }

  @Test
  void aWriteInAnOlderLogKeepsItsMeaning() {
    var _ = apply(new Command.SparingLocks(put(HOLDER, 0)));
    assertInstanceOf(
        Outcome.Written.class, apply(new Command.SparingLocks(put(HOLDER, 0)).forOldestRelease()));
  }
}
