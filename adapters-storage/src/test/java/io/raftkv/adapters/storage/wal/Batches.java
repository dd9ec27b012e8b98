package io.raftkv.adapters.storage.wal;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Batches with different effects, and state machines to apply them to. */
final class Batches {
  private Batches() {}

  static StateMachine machine() {
    return new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
  }

  static StateMachine machine(ValueStore values, long historyRevisions) {
    return new StateMachine(
        new Retention(historyRevisions, 1 << 20),
        RequestLimits.STANDARD,
        values,
        ChangeListener.NONE);
  }

  /** Returns the keys at a revision, with values that are all read now. */
  static Map<Key, Value> contents(StateMachine machine, long revision) {
    Map<Key, Value> contents = new TreeMap<>();
    machine
        .keySpace()
        .scan(
            KeyRange.ALL,
            revision,
            false,
            entry -> {
              contents.put(entry.key(), entry.versioned().value().inMemory());
              return true;
            });
    return contents;
  }

  /**
   * Returns a batch with one put. Every third value consists of zeros, like bytes that were never
   * written. Every fourth put has a request id.
   */
  static CommandBatch put(int number, int valueBytes) {
    byte[] value = new byte[valueBytes];
    Arrays.fill(value, (byte) (number % 3 == 0 ? 0 : number % 200 + 1));
    Command command =
        new Command.Put(Key.of("k" + number % 20), Value.wrap(value), 0, Precondition.NONE);
    if (number % 4 == 1) {
      command = new Command.Idempotent(new RequestId("c" + number % 7, number), command, null);
    }
    return new CommandBatch(number, List.of(command));
  }
}
