package io.raftkv.simulation.model;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.simulation.engine.Simulator;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class RightsRulesTest {
  private static final UUID GUEST = new UUID(1, 1);
  private static final AccessChange REVOCATION = new AccessChange.SetDisabled(GUEST, true, 1);
  private static final AccessChange GRANT = new AccessChange.SetDisabled(GUEST, false, 1);

  private final Simulator simulator = new Simulator(1);
  private final RightsRules rules = new RightsRules(simulator);

  private long later() {
    CompletableFuture<?> passed = new CompletableFuture<>();
    simulator.after(Duration.ofSeconds(1), () -> passed.complete(null));
    assertNull(simulator.runUntil(passed));
    return simulator.nanos();
  }

  /** Returns whether the guest must be denied after an entry with an acknowledged revocation. */
  private boolean lacksAfter(AccessChange... entry) {
    String name = SimulatedUser.GUEST.userName();
    rules.note(
        new AccessChange.AddUser(
            new User(GUEST, name, "h", Role.WRITE, Scope.ALL, false, false, 0, 1, 1)));
    long sentNanos = later();
    for (AccessChange change : entry) {
      rules.note(change);
    }
    var _ = later();
    rules.revoked(sentNanos, true);
    return rules.lacks(SimulatedUser.GUEST, false, later(), later());
  }

  @Test
  void aLateGrantBehindTheRevocationGivesTheRightBack() {
    assertFalse(lacksAfter(REVOCATION, GRANT));
  }

  @Test
  void aLateGrantBeforeTheRevocationDoesNot() {
    assertTrue(lacksAfter(GRANT, REVOCATION));
  }
}
