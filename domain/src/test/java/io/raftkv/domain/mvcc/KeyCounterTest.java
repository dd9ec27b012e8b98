package io.raftkv.domain.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the counts of {@link KeyCounter} with those of a scan. */
final class KeyCounterTest {
  private static final int KEYS = 2_000;

  private static Key key(int number) {
    return Key.of(String.format("%05d", number));
  }

  private static Command.Change change(SplittableRandom random) {
    Key key = key(random.nextInt(KEYS));
    return random.nextBoolean()
        ? new Command.Put(key, Value.EMPTY, Command.NO_DEADLINE, Precondition.NONE)
        : new Command.Delete(key, Precondition.NONE);
  }

  private static @Nullable Key bound(SplittableRandom random) {
    return random.nextInt(5) == 0 ? null : key(random.nextInt(KEYS + 1));
  }

  private static long scanned(StateMachine machine, KeyRange range, long revision) {
    List<Key> keys = new ArrayList<>();
    machine.keySpace().scan(range, revision, false, entry -> keys.add(entry.key()));
    return keys.size();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void countsLikeAScanAtEachReadableRevision(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    StateMachine machine = new StateMachine(new Retention(300, 1 << 20), ChangeListener.NONE);
    for (int index = 1; index <= 6_000; index++) {
      List<Command.Change> changes = new ArrayList<>();
      for (int i = random.nextInt(1, 5); i > 0; i--) {
        changes.add(change(random));
      }
      machine.apply(
          new LogEntry(index, new CommandBatch(index, List.of(new Command.Batch(changes)))));
      if (index % 10 == 0) {
        KeyRange range =
            new KeyRange(bound(random), random.nextBoolean(), bound(random), random.nextBoolean());
        long newest = machine.view().revision();
        long revision =
            random.nextLong(Math.max(machine.keySpace().floor(), newest - 400), newest + 1);
        assertEquals(
            scanned(machine, range, revision),
            machine.counter().count(range, revision),
            range + " at " + revision + " of " + newest);
        assertEquals(machine.view().keys(), machine.counter().count(KeyRange.ALL, newest));
      }
    }
  }

  @Test
  void countsALoadedState() {
    StateMachine machine = new StateMachine(new Retention(9, 1 << 20), ChangeListener.NONE);
    StateLoader loader = machine.loader();
    for (int i = 0; i < 100; i++) {
      loader.add(key(i), Value.EMPTY, 1, i + 1, i + 1, Command.NO_DEADLINE, Command.NO_LEASE);
    }
    machine.install(loader, new AppliedState(0, 7, 100, 100, 0, loader.hash()));
    assertEquals(30, machine.counter().count(new KeyRange(key(70), true, null, true), 100));
  }
}
