package io.raftkv.testkit;

import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.StateMachine;
import java.util.List;
import java.util.function.Consumer;

/** A replicated state that passes each entry to an observer of the test. */
public final class RecordingState implements ReplicatedState {
  private final ReplicatedState state;
  private final Consumer<LogEntry> observer;

  private RecordingState(ReplicatedState state, Consumer<LogEntry> observer) {
    this.state = state;
    this.observer = observer;
  }

  /**
   * Returns the state of the machine. The observer gets each entry before it is applied, on the
   * apply thread.
   */
  public static RecordingState of(StateMachine machine, Consumer<LogEntry> observer) {
    return new RecordingState(ReplicatedState.of(machine), observer);
  }

  @Override
  public List<Outcome> apply(LogEntry entry) {
    observer.accept(entry);
    return state.apply(entry);
  }

  @Override
  public AppliedState view() {
    return state.view();
  }

  @Override
  public StateImage image() {
    return state.image();
  }

  @Override
  public boolean forEachStored(Consumer<StoredValue> visitor) {
    return state.forEachStored(visitor);
  }

  @Override
  public void trimHistory() {
    state.trimHistory();
  }

  @Override
  public boolean dropCompacted() {
    return state.dropCompacted();
  }

  @Override
  public StateLoader loader() {
    return state.loader();
  }

  @Override
  public void install(StateLoader loaded, AppliedState view) {
    state.install(loaded, view);
  }
}
