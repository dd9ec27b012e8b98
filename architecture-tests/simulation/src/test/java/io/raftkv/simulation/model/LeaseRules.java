package io.raftkv.simulation.model;

import io.raftkv.domain.lease.Lease;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.Simulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The lives of all leases. None may end before the time that a client was told. */
public final class LeaseRules {
  /** The share of a promised time that must pass, since a leader's clock may be fast. */
  private static final double LEAST_SHARE = 0.98;

  private final Simulator simulator;
  private final Map<Long, List<Life>> lives = new HashMap<>();
  private final Set<Long> toRevoke = new HashSet<>();

  /** The time from one grant of an id to its end. */
  private static final class Life {
    final long grantIndex;
    final long grantedNanos;
    long endedNanos = Long.MAX_VALUE;
    long promisedNanos;
    boolean wasRevoked;

    Life(long grantIndex, long grantedNanos) {
      this.grantIndex = grantIndex;
      this.grantedNanos = grantedNanos;
    }
  }

  LeaseRules(Simulator simulator) {
    this.simulator = simulator;
  }

  private List<Life> of(long id) {
    return lives.computeIfAbsent(id, _ -> new ArrayList<>());
  }

  void granted(long id, long index) {
    simulator.trace().keys(() -> "lease=" + id + " is granted");
    of(id).add(new Life(index, simulator.nanos()));
  }

  void ended(Lease lease, boolean wasRevoked) {
    long id = lease.id();
    simulator.trace().keys(() -> "lease=" + id + (wasRevoked ? " is revoked" : " expires"));
    simulator.countIf(!wasRevoked, RareEvent.LEASE_EXPIRED);
    simulator.check(
        !wasRevoked || toRevoke.contains(id), () -> "its owner has not revoked lease=" + id);
    for (Life life : of(id)) {
      if (life.grantIndex == lease.grantIndex()) {
        life.endedNanos = simulator.nanos();
        life.wasRevoked = wasRevoked;
        checkEnd(id, life);
      }
    }
  }

  /** Notes that the owner of a lease asks to end it. */
  public void revoking(long id) {
    toRevoke.add(id);
  }

  /** Notes a reply that the lease lives for so long after its request was sent. */
  public void promised(long id, long sentNanos, Duration remaining) {
    if (!wasAlive(id, sentNanos)) {
      simulator.fail(new AssertionError("lease=" + id + " is renewed after its end"));
      return;
    }
    Life life = of(id).getLast();
    life.promisedNanos =
        Math.max(life.promisedNanos, sentNanos + (long) (LEAST_SHARE * remaining.toNanos()));
    checkEnd(id, life);
  }

  private void checkEnd(long id, Life life) {
    simulator.check(
        life.wasRevoked || life.endedNanos >= life.promisedNanos,
        () ->
            "lease="
                + id
                + " ends "
                + Duration.ofNanos(life.promisedNanos - life.endedNanos)
                + " early");
  }

  /** Returns whether a lease with this id has ever ended. */
  boolean hasEnded(long id) {
    return !of(id).isEmpty() && of(id).getFirst().endedNanos < Long.MAX_VALUE;
  }

  /** Returns whether the lease existed at some moment since then. */
  boolean wasAlive(long id, long sinceNanos) {
    return !of(id).isEmpty() && of(id).getLast().endedNanos >= sinceNanos;
  }

  /** Returns whether the lease was missing at some moment since then. */
  public boolean wasMissing(long id, long sinceNanos) {
    return of(id).isEmpty()
        || of(id).getLast().grantedNanos >= sinceNanos
        || of(id).getLast().endedNanos < Long.MAX_VALUE;
  }
}
