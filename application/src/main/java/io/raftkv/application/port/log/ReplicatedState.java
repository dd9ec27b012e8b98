package io.raftkv.application.port.log;

import io.raftkv.application.port.GrowthObserver;
import io.raftkv.domain.OldestRelease;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.StateMachine;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state that a log replicates. The log applies entries to it as they become durable, reads
 * images of it for snapshots, and can replace it by the state in a snapshot. The apply thread
 * changes the state; any thread may take an image of it.
 */
public interface ReplicatedState {
  /**
   * Applies the entry, and returns one outcome for each of its commands. Blocks only for values on
   * disk.
   */
  List<Outcome> apply(LogEntry entry);

  /** Works as {@link StateMachine#neededValues}. */
  default List<StoredValue> neededValues(CommandBatch batch) {
    return List.of();
  }

  /** Returns how far the state has come. */
  AppliedState view();

  /**
   * Returns the format of batches that ordinary writes need in this state. The log has such a batch
   * already, so holding back another one would protect no member. Any thread may call this.
   */
  default int formatInUse() {
    return OldestRelease.FORMAT;
  }

  /**
   * Returns an image of the state after the last entry. Another thread reads the image while this
   * state applies more entries.
   */
  StateImage image();

  /** Works as {@link StateMachine#forEachStored}. Any thread may call this. */
  boolean forEachStored(Consumer<StoredValue> visitor);

  /** Drops the history that exceeds its limits. Any thread may call this. */
  void trimHistory();

  /**
   * Works as {@link StateMachine#eraseDropped} and {@link StateMachine#dropCompacted}. Any thread
   * may call this.
   */
  boolean dropCompacted();

  /** Reads the state while no entry is applied. Any thread may call this. */
  default <T extends @Nullable Object> T betweenEntries(Supplier<T> reader) {
    synchronized (this) {
      return reader.get();
    }
  }

  /** Returns an empty state, to be loaded separately and then installed. */
  StateLoader loader();

  /** Replaces this state by the loaded one, as if all entries up to the view had been applied. */
  void install(StateLoader loaded, AppliedState view);

  /** Returns the state of a state machine, whose calls run one at a time. */
  static ReplicatedState of(StateMachine machine) {
    return of(machine, GrowthObserver.NONE);
  }

  /** Returns the state of a state machine, whose growth is observed. */
  static ReplicatedState of(StateMachine machine, GrowthObserver growth) {
    return new MachineState(machine, growth);
  }
}
