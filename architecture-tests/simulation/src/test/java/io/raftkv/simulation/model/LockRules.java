package io.raftkv.simulation.model;

import io.raftkv.application.api.lock.Locks;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.Simulator;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Optional;

/**
 * The rules for locks. A lock has one holder, who keeps it until its release or its lease's end.
 */
public final class LockRules {
  private final Simulator simulator;
  private final Timeline timeline;
  private final LeaseRules leases;

  LockRules(Simulator simulator, Timeline timeline, LeaseRules leases) {
    this.simulator = simulator;
    this.timeline = timeline;
    this.leases = leases;
  }

  public static Key name(int number) {
    return Key.of("l" + number);
  }

  /** Returns whether only the store's own code for locks writes this key. */
  static boolean isLockKey(Key key) {
    return key.utf8().startsWith("l");
  }

  /** Checks that a contender was the first of its queue in some state since its request. */
  public void acquired(Key name, Locks.Contender holder, int invoked) {
    KeyRange queue = KeyRange.prefix((name.utf8() + "/").getBytes(StandardCharsets.UTF_8));
    simulator.countIf(!timeline.existing(queue, invoked).isEmpty(), RareEvent.LOCK_AWAITED);
    for (int state = timeline.now(); state >= invoked; state--) {
      Optional<Version> first =
          timeline.existing(queue, state).stream()
              .min(Comparator.comparingLong(Version::createRevision));
      if (first.filter(version -> isOf(holder, version)).isPresent()) {
        return;
      }
    }
    simulator.fail(
        new AssertionError(Descriptions.of(holder) + " was never first, but has the lock"));
  }

  /** Checks that a holder that has not released its lock still has it. */
  public void stillHolds(Locks.Contender holder) {
    simulator.check(
        leases.hasEnded(holder.lease()) || isOf(holder, timeline.current(holder.key())),
        () -> Descriptions.of(holder) + " has lost its lock");
  }

  private static boolean isOf(Locks.Contender holder, Version version) {
    return version.key.equals(holder.key()) && version.createRevision == holder.token();
  }
}
