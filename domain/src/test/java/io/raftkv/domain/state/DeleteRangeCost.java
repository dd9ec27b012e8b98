package io.raftkv.domain.state;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Measures for how long one step of a range's deletion keeps the apply thread busy, since a lone
 * write waits for no more than one step. Deletes a million keys for each size of a step, and prints
 * the time of the median step, the 99th percentile and the longest.
 *
 * <p>Run {@code main} on an idle machine, with a heap of at least 2 GB.
 */
final class DeleteRangeCost {
  private static final int KEYS = 1_000_000;

  private DeleteRangeCost() {}

  /** Prints a line for each size of a step. */
  public static void main(String[] args) {
    for (int valueBytes : new int[] {100, 100, 1_000}) { // the first round warms up
      for (int step : new int[] {100, 1_000, 5_000}) {
        measure(step, valueBytes);
      }
    }
  }

  private static void measure(int step, int valueBytes) {
    StateMachine machine = new StateMachine(new Retention(100_000, 64 << 20), ChangeListener.NONE);
    long index = 0;
    for (int i = 0; i < KEYS; i++) {
      Command put =
          new Command.Put(
              Key.of(String.format(Locale.ROOT, "folder/%09d", i)),
              Value.wrap(new byte[valueBytes]),
              Command.NO_DEADLINE,
              Precondition.NONE);
      machine.apply(new LogEntry(++index, new CommandBatch(0, List.of(put))));
    }
    long[] nanos = new long[KEYS / step];
    Key next = Key.of("folder/");
    for (int i = 0; i < nanos.length && next != null; i++) {
      Command delete =
          new Command.DeleteRange(
              List.of(KeyRange.ALL.from(next, true)), step, Long.MAX_VALUE, false, 0);
      long before = System.nanoTime();
      var outcomes = machine.apply(new LogEntry(++index, new CommandBatch(0, List.of(delete))));
      nanos[i] = System.nanoTime() - before;
      next = ((Outcome.RangeDeleted) outcomes.getFirst()).next();
    }
    Arrays.sort(nanos);
    System.out.printf(
        Locale.ROOT,
        "%d keys a step, values of %d bytes: median %.1f ms, P99 %.1f ms, longest %.1f ms%n",
        step,
        valueBytes,
        nanos[nanos.length / 2] / 1e6,
        nanos[nanos.length * 99 / 100] / 1e6,
        nanos[nanos.length - 1] / 1e6);
  }
}
