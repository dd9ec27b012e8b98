package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A state machine with its log. */
final class LoggedState {
  Runnable duringPut = () -> {};
  private final ValueStore values =
      new ValueStore() {
        @Override
        public Value keep(Value value) {
          duringPut.run();
          return value.inMemory();
        }
      };
  final StateMachine machine =
      new StateMachine(
          new Retention(1_000, 1 << 20), RequestLimits.STANDARD, values, ChangeListener.NONE);
  private long index;

  Outcome apply(Command command) {
    return machine
        .apply(new LogEntry(1, ++index, new CommandBatch(1_000 + index, List.of(command))))
        .getFirst();
  }

  Outcome apply(ShardCommand step) {
    return apply(new Command.ShardOp(step));
  }

  Outcome apply(TwoPhaseCommand step) {
    return apply(new Command.TwoPhaseOp(step));
  }

  List<KeyChange> changes(long revision) {
    return Objects.requireNonNull(machine.history().at(revision)).changes();
  }

  Lease lease() {
    return Objects.requireNonNull(machine.leases().get(7));
  }

  List<String> content(KeyRange range) {
    List<String> content = new ArrayList<>();
    machine
        .keySpace()
        .scan(
            range,
            Long.MAX_VALUE,
            false,
            entry -> content.add(entry.key().utf8() + " " + text(entry.versioned())));
    return content;
  }

  private static String text(VersionedValue versioned) {
    return versioned.value()
        + " "
        + versioned.version()
        + " "
        + versioned.createRevision()
        + " "
        + versioned.modRevision()
        + " "
        + versioned.deadlineMillis()
        + " "
        + versioned.lease();
  }

  /** Loads a snapshot of the state, which checks the hash and the counts. */
  void checkImage() {
    try (StateImage image = machine.image()) {
      StateLoader loader = machine.loader();
      image.shards().forEach(loader::add);
      image.leases().forEach(loader::add);
      image.scan(
          entry -> {
            VersionedValue v = entry.versioned();
            loader.add(
                entry.key(),
                v.value(),
                v.version(),
                v.createRevision(),
                v.modRevision(),
                v.deadlineMillis(),
                v.lease());
            return true;
          });
      image.authEntries().forEach(loader::add);
      image.clients().forEach(loader::add);
      assertEquals(image.view().hash(), loader.hash());
      assertEquals(image.view().keys(), loader.keys());
      assertFalse(image.isVoid());
    }
  }
}
