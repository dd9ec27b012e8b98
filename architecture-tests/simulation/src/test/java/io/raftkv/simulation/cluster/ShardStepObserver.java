package io.raftkv.simulation.cluster;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.log.CommitObserver;
import io.raftkv.simulation.model.Descriptions;
import io.raftkv.simulation.model.LogReader;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Traces and counts the committed steps of transfers and transactions, and aims faults at them. */
public final class ShardStepObserver implements CommitObserver {
  /** The sender of the compactions that a leader proposes by itself. */
  private static final UUID NO_USER = new UUID(0, 0);

  private final Simulator simulator;
  private final CommitObserver next;
  private @Nullable FaultInjector faults;

  public ShardStepObserver(Simulator simulator, CommitObserver next) {
    this.simulator = simulator;
    this.next = next;
  }

  public void aim(FaultInjector injector) {
    faults = injector;
  }

  @Override
  public void created(long group, StateMachine reference) {
    next.created(group, reference);
  }

  @Override
  public void committed(long group, LogEntry entry, List<Outcome> outcomes) {
    for (int i = 0; i < outcomes.size(); i++) {
      switch (LogReader.withoutLabel(entry.batch().commands().get(i))) {
        case Command.ShardOp(ShardCommand step) -> note(group, step, outcomes.get(i));
        case Command.TwoPhaseOp(TwoPhaseCommand step) -> note(group, step, outcomes.get(i));
        case Command.Authenticated(var sender, Command.Compact _) ->
            simulator.countIf(
                sender.actor().userId().equals(NO_USER)
                    && outcomes.get(i) instanceof Outcome.Compacted,
                RareEvent.OLD_HISTORY_COMPACTED);
        default -> {}
      }
    }
    next.committed(group, entry, outcomes);
  }

  private void note(long group, ShardCommand step, Outcome outcome) {
    Supplier<String> text =
        () ->
            "group "
                + group
                + " applies "
                + Descriptions.of(step)
                + ": "
                + Descriptions.of(outcome);
    switch (step) {
      case ShardCommand.MapCommand _, ShardCommand.Release _, ShardCommand.Acquire _ -> {
        simulator.trace().cluster(text);
        perhapsHit(group, 0.1);
      }
      case ShardCommand.Ingest _, ShardCommand.Append _ -> {
        simulator.trace().keys(text);
        perhapsHit(group, 0.02);
      }
      default -> {}
    }
    if (outcome instanceof Outcome.ShardCommandApplied(_, boolean hasMore)) {
      switch (step) {
        case ShardCommand.Acquire acquire ->
            simulator.count(acquire.transfer().back() ? RareEvent.MERGE : RareEvent.SPLIT);
        case ShardCommand.Release _ ->
            simulator.countIf(hasMore, RareEvent.RELEASE_WAITED_FOR_INTENTS);
        case ShardCommand.Append _ -> simulator.count(RareEvent.VALUE_MOVED_IN_PARTS);
        case ShardCommand.Cancel _ -> simulator.count(RareEvent.TRANSFER_CANCELLED);
        case ShardCommand.Renumber _ -> simulator.count(RareEvent.TRANSFER_RENUMBERED);
        case ShardCommand.SetReplicas _ -> simulator.count(RareEvent.REPLICA_MOVED);
        case ShardCommand.AmendAuthState _ -> simulator.count(RareEvent.AUTH_STATE_AMENDED);
        default -> {}
      }
    }
  }

  private void note(long group, TwoPhaseCommand step, Outcome outcome) {
    simulator
        .trace()
        .keys(
            () ->
                "group "
                    + group
                    + " applies "
                    + Descriptions.of(step)
                    + ": "
                    + Descriptions.of(outcome));
    simulator.countIf(
        step instanceof TwoPhaseCommand.Commit && outcome instanceof Outcome.ShardCommandRejected,
        RareEvent.COMMIT_AFTER_ABORT);
    perhapsHit(group, 0.001);
    if (faults != null
        && step instanceof TwoPhaseCommand.Prepare
        && outcome instanceof Outcome.ShardCommandApplied) {
      faults.perhapsStallCoordinator(0.01);
    }
  }

  private void perhapsHit(long group, double probability) {
    if (faults != null) {
      faults.perhapsHit(group, probability);
    }
  }
}
