package io.raftkv.application.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.port.log.LeaderTerm;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.port.log.LeaseRenewer.Request;
import io.raftkv.application.port.log.LeaseRenewer.Response;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LeaseExpirerTest {
  private final LeaseFixture fixture = new LeaseFixture();

  @Test
  void aLeaseEndsWhenItsTimeIsOver() {
    fixture.pass(300);
    fixture.grant(7, 1_000);
    fixture.pass(900);
    assertEquals(100, fixture.remaining(7));
    assertTrue(fixture.exists(7));
    fixture.pass(200);
    assertFalse(fixture.exists(7));
    assertEquals(LeaseRenewer.GONE, fixture.remaining(7));
    assertEquals(1, fixture.expirer.expired());
  }

  @Test
  void aRenewalGivesTheFullTimeFromTheMomentOfTheRequest() {
    fixture.grant(7, 1_000);
    fixture.grant(8, 1_000);
    for (int i = 0; i < 10; i++) {
      fixture.pass(800);
      fixture.millis += 90; // the next tick is still to come
      assertEquals(LeaseFixture.remain(1_000), fixture.renew(7L));
    }
    fixture.pass(950);
    assertTrue(fixture.exists(7));
    assertFalse(fixture.exists(8));
    fixture.pass(200);
    assertFalse(fixture.exists(7));
    assertEquals(LeaseFixture.remain(LeaseRenewer.GONE), fixture.renew(7L));
  }

  @Test
  void aClockOfATestCountsItsJumpsForwardButNotBack() {
    fixture.restart(
        Duration.ZERO,
        new LeaseExpirer.TestClock(
            () -> Instant.ofEpochMilli(fixture.millis),
            () -> CompletableFuture.completedFuture(null)));
    fixture.grant(8, 3_600_001);
    fixture.millis -= 60_000;
    fixture.grant(7, 3_600_000);
    fixture.millis += 3_600_000;
    fixture.expirer.tick();
    assertFalse(fixture.exists(7));
    assertEquals(1, fixture.remaining(8));
  }

  @Test
  void aSuspendedProcessLosesNoTime() {
    fixture.grant(7, 1_000);
    fixture.pass(500);
    fixture.millis += 3_600_000;
    fixture.expirer.tick();
    assertTrue(fixture.exists(7));
    assertEquals(300, fixture.remaining(7));
    assertEquals(LeaseFixture.remain(1_000), fixture.renew(7L));
  }

  @Test
  void timeWithoutAQuorumDoesNotCount() {
    fixture.grant(7, 1_000);
    fixture.pass(500);
    fixture.hasQuorum = false;
    fixture.pass(5_000);
    assertEquals(LeaseFixture.noLeader(), fixture.renew(7L));
    fixture.hasQuorum = true;
    fixture.pass(100);
    assertTrue(fixture.exists(7));
    fixture.pass(1_200);
    assertFalse(fixture.exists(7));
  }

  @Test
  void aNewLeaderGivesEachLeaseItsFullTime() {
    fixture.grant(7, 1_000);
    fixture.pass(900);
    fixture.term = LeaderTerm.NONE;
    fixture.pass(60_000);
    assertEquals(LeaseFixture.noLeader(), fixture.renew(7L));
    fixture.term = 3;
    fixture.pass(900);
    assertTrue(fixture.exists(7));
    fixture.pass(400);
    assertFalse(fixture.exists(7));
  }

  /** The last leader's decision reaches the log late, by way of the next leader. */
  @Test
  void theEndThatAnEarlierLeaderDecidedIsVoid() {
    fixture.holdsLog = true;
    fixture.grant(7, 1_000);
    fixture.pass(1_200);
    assertEquals(1, fixture.held.size());
    fixture.term = 2;
    assertEquals(LeaseFixture.remain(1_000), fixture.renew(7L));
    fixture.release();
    assertTrue(fixture.exists(7));
    fixture.pass(800);
    assertTrue(fixture.held.isEmpty());
    fixture.pass(400);
    fixture.release();
    assertFalse(fixture.exists(7));
  }

  @Test
  void aRenewalThatComesTooLateWaitsForTheEnd() {
    fixture.holdsLog = true;
    fixture.grant(7, 1_000);
    fixture.pass(1_200);
    assertEquals(LeaseFixture.remain(LeaseRenewer.ENDING), fixture.renew(7L));
    assertEquals(0, fixture.remaining(7));
    fixture.release();
    assertEquals(LeaseFixture.remain(LeaseRenewer.GONE), fixture.renew(7L));
  }

  @Test
  void aRenewalCountsIfTheLogHasRefusedTheEnd() {
    fixture.holdsLog = true;
    fixture.grant(7, 1_000);
    fixture.pass(1_200);
    fixture.held.remove().reply().complete(new WriteReply.Refused(Refusal.OVERLOADED));
    assertEquals(LeaseFixture.remain(1_000), fixture.renew(7L));
    fixture.pass(900);
    assertTrue(fixture.held.isEmpty());
    fixture.pass(300);
    assertEquals(1, fixture.held.size());
  }

  @Test
  void anEndOfUnknownOutcomeIsProposedAgain() {
    fixture.holdsLog = true;
    fixture.grant(7, 1_000);
    fixture.pass(1_200);
    fixture.held.remove().reply().complete(new WriteReply.Unknown("late"));
    assertEquals(LeaseFixture.remain(LeaseRenewer.ENDING), fixture.renew(7L));
    fixture.pass(100);
    fixture.release();
    assertFalse(fixture.exists(7));
  }

  @Test
  void aRevokedLeaseCanBeGrantedAgain() {
    fixture.grant(7, 1_000);
    fixture.pass(900);
    fixture.apply(new Command.RevokeLease(7));
    fixture.grant(7, 2_000);
    fixture.pass(1_800);
    assertTrue(fixture.exists(7));
    fixture.pass(400);
    assertFalse(fixture.exists(7));
  }

  @Test
  void manyLeasesEndInCommandsOfBoundedSize() {
    fixture.holdsLog = true;
    for (long id = 1; id <= 1_200; id++) {
      fixture.grant(id, 1_000);
    }
    fixture.pass(1_200);
    for (int left = 1_200; left > 0; left -= 500) {
      assertEquals(1, fixture.held.size(), "one at a time");
      Command.EndLeases end = (Command.EndLeases) fixture.held.element().command();
      assertEquals(Math.min(left, 500), end.leases().size());
      fixture.release();
    }
    assertTrue(fixture.machine.leases().all().isEmpty());
    assertTrue(fixture.held.isEmpty());
  }

  @Test
  void leasesWithManyKeysEndInSeveralCommands() {
    fixture.holdsLog = true;
    for (long id = 1; id <= 6; id++) {
      fixture.grant(id, 1_000);
      for (int i = 0; i < 500; i++) {
        fixture.apply(new Command.Put(Key.of(id + "/" + i), Value.EMPTY, 0, Precondition.NONE, id));
      }
    }
    fixture.pass(1_200);
    fixture.release();
    assertEquals(1_000, fixture.machine.view().keys());
    fixture.release();
    assertEquals(0, fixture.machine.view().keys());
  }

  @Test
  void nobodyIsServedByAnOldAuthState() {
    fixture.grant(7, 1_000);
    User admin =
        new User(new UUID(1, 1), "admin", "hash", Role.ADMIN, Scope.ALL, false, false, 0, 1, 1);
    fixture.apply(new Command.ChangeAccess(new AccessChange.CreateFirstAdmin(admin, null)));
    fixture.pass(900);
    Request before = new Request(0, List.of(7L), List.of());
    assertEquals(new Response.AccessChanged(), fixture.expirer.send(before).join());
    assertEquals(100, fixture.remaining(7));
    long now = fixture.machine.authState().revision();
    Request after = new Request(now, List.of(7L), List.of());
    assertEquals(LeaseFixture.remain(1_000), fixture.expirer.send(after).join());
  }
}
