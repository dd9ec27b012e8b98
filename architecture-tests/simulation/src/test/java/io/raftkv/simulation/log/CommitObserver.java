package io.raftkv.simulation.log;

import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.state.StateMachine;
import java.util.List;

/** An observer of all logs, in the order in which their entries are committed. */
public interface CommitObserver {
  /**
   * Notes a new group.
   *
   * @param reference a state with unlimited history, which applies each entry at its commit
   */
  void created(long group, StateMachine reference);

  /** Notes that the reference has applied an entry. */
  void committed(long group, LogEntry entry, List<Outcome> outcomes);
}
