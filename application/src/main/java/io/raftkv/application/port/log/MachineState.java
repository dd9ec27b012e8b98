package io.raftkv.application.port.log;

import io.raftkv.application.port.GrowthObserver;
import io.raftkv.domain.BatchFormat;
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

/** The state of a state machine, whose calls run one at a time. */
record MachineState(StateMachine machine, GrowthObserver growth) implements ReplicatedState {
  @Override
  public synchronized List<Outcome> apply(LogEntry entry) {
    growth.applying();
    try {
      return machine.apply(entry);
    } finally {
      growth.applied();
    }
  }

  @Override
  public List<StoredValue> neededValues(CommandBatch batch) {
    return machine.neededValues(batch);
  }

  @Override
  public AppliedState view() {
    return machine.view();
  }

  @Override
  public int formatInUse() {
    // Each lease of a tenant names its tenancy.
    return BatchFormat.thirteenthIf(machine.authState().hasHadTenancy());
  }

  @Override
  public synchronized StateImage image() {
    return machine.image();
  }

  @Override
  public boolean forEachStored(Consumer<StoredValue> visitor) {
    return machine.forEachStored(visitor);
  }

  @Override
  public synchronized void trimHistory() {
    machine.history().trim();
    machine.keySpace().trim(machine.view().revision());
  }

  @Override
  public boolean dropCompacted() {
    machine.eraseDropped();
    return betweenEntries(machine::dropCompacted);
  }

  @Override
  public synchronized StateLoader loader() {
    StateLoader loader = machine.loader();
    loader.onKey(growth::loading);
    return loader;
  }

  @Override
  public synchronized void install(StateLoader loaded, AppliedState view) {
    machine.install(loaded, view);
  }
}
