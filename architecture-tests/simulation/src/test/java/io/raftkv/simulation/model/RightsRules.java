package io.raftkv.simulation.model;

import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.User;
import io.raftkv.domain.hash.StateHash;
import io.raftkv.simulation.engine.Simulator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The times in which the guest lacks a right: from an acknowledged revocation to the next grant.
 */
public final class RightsRules {
  private final Simulator simulator;
  private final AuthState users = new AuthState(new StateHash());
  private final Right reading = new Right();
  private final Right writing = new Right();

  /** One right, and the spans of time without it. The last span may be open. */
  private final class Right {
    private final NavigableMap<Long, Long> endByBeginning = new TreeMap<>();
    private long heldNanos; // the last moment at which the right was gained
    private boolean isHeld;

    void note(boolean held) {
      if (held && !isHeld) {
        heldNanos = simulator.nanos();
        endByBeginning.replaceAll((_, end) -> Math.min(end, heldNanos));
      }
      isHeld = held;
    }

    void revoked(long sentNanos) {
      if (heldNanos < sentNanos) { // else a late grant may have followed
        simulator.check(!isHeld, () -> "an acknowledged revocation is not applied");
        endByBeginning.put(simulator.nanos(), Long.MAX_VALUE);
      }
    }

    boolean isMissing(long fromNanos, long toNanos) {
      Map.Entry<Long, Long> span = endByBeginning.lowerEntry(fromNanos);
      return span != null && toNanos < span.getValue();
    }
  }

  RightsRules(Simulator simulator) {
    this.simulator = simulator;
  }

  /** Begins with the users of a new or restored store. */
  void begin(AuthState first) {
    first.entries().forEach(users::load);
    noteGuest();
  }

  /**
   * Notes a change that the first group has made. The state after a whole entry would hide whether
   * a late grant has followed a revocation.
   */
  void note(AccessChange change) {
    var _ = users.apply(change, false);
    noteGuest();
  }

  private void noteGuest() {
    User guest = users.user(SimulatedUser.GUEST.userName());
    boolean reads =
        guest != null && !guest.disabled() && guest.scope().contains(SimulatedUser.GUEST.key(0));
    if (reads != reading.isHeld) {
      simulator.trace().cluster(() -> "the guest may " + (reads ? "read" : "not read"));
    }
    reading.note(reads);
    writing.note(guest != null && reads && guest.role() != Role.READ);
  }

  /** Notes the acknowledgement of a request that takes the right to write, and perhaps to read. */
  public void revoked(long sentNanos, boolean alsoReading) {
    writing.revoked(sentNanos);
    if (alsoReading) {
      reading.revoked(sentNanos);
    }
  }

  /** Returns whether the user has got the right to read at this time or later. */
  boolean hasRegainedReading(SimulatedUser user, long sinceNanos) {
    return user == SimulatedUser.GUEST && reading.heldNanos >= sinceNanos;
  }

  /** Returns whether the user lacked the right for all of this time. */
  boolean lacks(SimulatedUser user, boolean writes, long fromNanos, long toNanos) {
    return user == SimulatedUser.GUEST
        && (writes ? writing : reading).isMissing(fromNanos, toNanos);
  }
}
