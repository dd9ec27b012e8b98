package io.raftkv.simulation.model;

import io.raftkv.application.plan.Difference;
import io.raftkv.application.plan.Obstacle;
import io.raftkv.application.plan.PlanWriter;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.Simulator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules for one diff, and for the reverts of its differences. */
public final class UndoRules {
  private final Simulator simulator;
  private final Judge judge;
  private final SimulatedUser user;
  private final long clockErrorMillis;
  private final int began;
  private final long beganNanos;

  UndoRules(Simulator simulator, Judge judge, SimulatedUser user, long clockErrorMillis) {
    this.simulator = simulator;
    this.judge = judge;
    this.user = user;
    this.clockErrorMillis = clockErrorMillis;
    this.began = judge.timeline().now();
    this.beganNanos = simulator.nanos();
  }

  /** Checks that a diff has just those of the keys that differ, with both of their states. */
  public void diffed(List<Key> keys, long millis, List<Difference> found) {
    Set<Key> unchanged = new TreeSet<>(keys);
    for (Difference each : found) {
      judge.past().read(user, each.key(), millis, each.wanted());
      simulator.check(
          unchanged.remove(each.key())
              && listable(each.key())
                  .anyMatch(now -> now.matches(each.now()) && !now.hasContentOf(each.wanted())),
          () -> "a diff is wrong about " + each.key().utf8());
    }
    for (Key key : unchanged) {
      judge.past().unchanged(user, key, millis, listable(key).toList());
    }
  }

  /** Checks that each key has had its old state since the revert began, or has a true obstacle. */
  public void reverted(int revertBegan, List<Command.Change> changes, PlanWriter.Result result) {
    for (Command.Change change : result.failure() == null ? changes : List.<Command.Change>of()) {
      Obstacle obstacle = result.skipped().get(change.key());
      simulator.countIf(obstacle == null, RareEvent.KEY_REVERTED);
      simulator.countIf(obstacle == Obstacle.CHANGED, RareEvent.REVERT_SPARED_NEWER_WRITE);
      simulator.check(
          isTrue(obstacle, change, since(revertBegan, change.key())),
          () -> "a revert reports " + obstacle + " for " + Descriptions.of(change));
    }
  }

  private boolean isTrue(
      @Nullable Obstacle obstacle, Command.Change change, Stream<Version> states) {
    VersionedValue old =
        change instanceof Command.Put put
            ? VersionedValue.copy(put.value(), 1, 1, 1, put.deadlineMillis(), put.lease())
            : null;
    return switch (obstacle) {
      case null -> states.anyMatch(state -> state.hasContentOf(old));
      case CHANGED ->
          listable(change.key()).count() > 1 && states.anyMatch(state -> !state.hasContentOf(old));
      case LEASE_ENDED -> old != null && judge.leases().wasMissing(old.lease(), beganNanos);
      case EXPIRED ->
          old != null
              && old.hasDeadline()
              && old.deadlineMillis() <= simulator.millis() + clockErrorMillis;
      case TOO_LARGE -> old != null;
      case FORBIDDEN, LOCK, LEASED, EXISTS, ONLY_COPY, HIDDEN -> false;
    };
  }

  /** Returns the versions that the diff may take for the present, which it reads by a list. */
  private Stream<Version> listable(Key key) {
    return judge.timeline().of(user.toStore(key)).listableSince(began, beganNanos).stream();
  }

  private Stream<Version> since(int state, Key key) {
    return judge.timeline().of(user.toStore(key)).since(state).stream();
  }
}
