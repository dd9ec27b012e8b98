package io.raftkv.adapters.storage.wal;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.Arrays;
import java.util.List;

/** Batches with different effects, and state machines to apply them to. */
final class Batches {
  private Batches() {}

  static StateMachine machine() {
    return new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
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
      command = new Command.Idempotent(new RequestId("c" + number % 7, number), command);
    }
    return new CommandBatch(number, List.of(command));
  }
}
