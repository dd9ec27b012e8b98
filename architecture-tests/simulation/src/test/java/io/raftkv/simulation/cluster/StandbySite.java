package io.raftkv.simulation.cluster;

import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.log.CommitObserver;
import io.raftkv.simulation.model.PrefixRules;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A second cluster with faults of its own, which follows the first one and must always be a prefix
 * of it.
 */
public final class StandbySite implements CommitObserver {
  private final SimulatedCluster primary;
  private final Simulator simulator;
  private final SimulatedCluster cluster;
  private final FaultInjector faults;
  private final PrefixRules rules;

  /**
   * The leases from backups with shards, which may have ended before. They stay until a promotion.
   */
  private final Set<Long> copiedLeases = new HashSet<>();

  public StandbySite(SimulatedCluster primary, PrefixRules rules, ContinuousBackup backup) {
    this.primary = primary;
    this.simulator = primary.simulator();
    this.rules = rules;
    this.cluster = new SimulatedCluster(simulator, primary.settings().ofStandby(), this, "s");
    this.faults = new FaultInjector(cluster);
    cluster.connectTo(
        simulator.random().chance(0.3)
            ? backup::source
            : process -> new SimulatedPeerSite(process, primary));
  }

  /** Starts the cluster, and tells it to follow after a while. Does not block. */
  public void start(SimulatedProcess operator) {
    cluster.start(null);
    faults.start();
    operator.start(
        () -> {
          operator.sleep(simulator.random().millis(100, 10_000));
          var _ = cluster.changeRole(operator, standby -> standby.follow(false));
        });
  }

  public void stopFaults() {
    faults.stop();
  }

  @Override
  public void created(long group, StateMachine reference) {}

  @Override
  public void committed(long group, LogEntry entry, List<Outcome> outcomes) {
    for (Command command : entry.batch().commands()) {
      if (command instanceof Command.StandbyOp(StandbyCommand.Advance(_, _, StandbyCommand.Copy _))
          && !primary.first().ownership().isUndivided()) {
        cluster.first().leases().all().forEach(lease -> copiedLeases.add(lease.id()));
      }

      if (command
          instanceof
          Command.StandbyOp(StandbyCommand.Advance(_, _, StandbyCommand.Replay replay))) {
        for (ChangeRecord record : replay.records()) {
          simulator.countIf(
              record.ordering() instanceof ChangeEvent.Committed, RareEvent.STANDBY_REPLAYED_TXN);
          simulator.countIf(
              record.ordering() instanceof ChangeEvent.Acquired, RareEvent.STANDBY_REPLAYED_MOVE);
        }
      }
    }
    if (simulator.random().chance(0.2)) {
      check();
    }
  }

  private void check() {
    StateMachine state = cluster.first();
    StandbyState role = state.role().state();
    simulator.check(
        role == null || !role.isForked(), () -> "the standby takes a gap for a rollback");
    if (role != null && role.role() == StandbyState.Role.FOLLOWING) {
      Map<Key, VersionedValue> keys = cluster.keys();
      rules.check(keys, role.completeMillis(), "the standby");
      if (primary.first().ownership().isUndivided()) {
        rules.checkAt(state.view().revision(), keys, "the standby");
      }
    }
  }

  /** Returns what the standby still lacks of a primary that is at rest. */
  public Optional<String> missing() {
    check();
    StateMachine state = cluster.first();
    if (!state.role().is(StandbyState.Role.FOLLOWING) || !values(cluster).equals(values(primary))) {
      return Optional.of("the standby has other keys: " + state.role().state());
    }
    if (!state.authState().entries().equals(primary.first().authState().entries())) {
      return Optional.of("the standby has other users");
    }
    if (!Set.copyOf(cluster.map().noSplitRanges())
        .equals(Set.copyOf(primary.map().noSplitRanges()))) {
      return Optional.of("the standby keeps other keys together");
    }
    return state.leases().all().stream()
        .filter(lease -> !copiedLeases.contains(lease.id()))
        .findFirst()
        .map(lease -> "the standby keeps " + lease);
  }

  private static List<Map.Entry<Key, Value>> values(SimulatedCluster of) {
    return of.keys().entrySet().stream()
        .map(entry -> Map.entry(entry.getKey(), entry.getValue().value()))
        .toList();
  }
}
