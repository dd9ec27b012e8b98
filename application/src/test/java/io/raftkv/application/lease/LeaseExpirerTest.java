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
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class LeaseExpirerTest {
  private final LeaseFixture world = new LeaseFixture();

  @Test
  void aLeaseEndsWhenItsTimeIsOver() {
    world.pass(300);
    world.grant(7, 1_000);
    world.pass(900);
    assertEquals(100, world.remaining(7));
    assertTrue(world.exists(7));
    world.pass(200);
    assertFalse(world.exists(7));
    assertEquals(LeaseRenewer.GONE, world.remaining(7));
    assertEquals(1, world.clock.expired());
  }

  @Test
  void aRenewalGivesTheFullTimeFromTheMomentOfTheRequest() {
    world.grant(7, 1_000);
    world.grant(8, 1_000);
    for (int i = 0; i < 10; i++) {
      world.pass(800);
      world.millis += 90; // the next tick is still to come
      assertEquals(LeaseFixture.remain(1_000), world.renew(7L));
    }
    world.pass(950);
    assertTrue(world.exists(7));
    assertFalse(world.exists(8));
    world.pass(200);
    assertFalse(world.exists(7));
    assertEquals(LeaseFixture.remain(LeaseRenewer.GONE), world.renew(7L));
  }

  @Test
  void aSuspendedProcessLosesNoTime() {
    world.grant(7, 1_000);
    world.pass(500);
    world.millis += 3_600_000;
    world.clock.tick();
    assertTrue(world.exists(7));
    assertEquals(300, world.remaining(7));
    assertEquals(LeaseFixture.remain(1_000), world.renew(7L));
  }

  @Test
  void timeWithoutAQuorumDoesNotCount() {
    world.grant(7, 1_000);
    world.pass(500);
    world.hasQuorum = false;
    world.pass(5_000);
    assertEquals(LeaseFixture.noLeader(), world.renew(7L));
    world.hasQuorum = true;
    world.pass(100);
    assertTrue(world.exists(7));
    world.pass(1_200);
    assertFalse(world.exists(7));
  }

  @Test
  void aNewLeaderGivesEachLeaseItsFullTime() {
    world.grant(7, 1_000);
    world.pass(900);
    world.term = LeaderTerm.NONE;
    world.pass(60_000);
    assertEquals(LeaseFixture.noLeader(), world.renew(7L));
    world.term = 3;
    world.pass(900);
    assertTrue(world.exists(7));
    world.pass(400);
    assertFalse(world.exists(7));
  }

  /** The last leader's decision reaches the log late, by way of the next leader. */
  @Test
  void theEndThatAnEarlierLeaderDecidedIsVoid() {
    world.holdsLog = true;
    world.grant(7, 1_000);
    world.pass(1_200);
    assertEquals(1, world.held.size());
    world.term = 2;
    assertEquals(LeaseFixture.remain(1_000), world.renew(7L));
    world.release();
    assertTrue(world.exists(7));
    world.pass(800);
    assertTrue(world.held.isEmpty());
    world.pass(400);
    world.release();
    assertFalse(world.exists(7));
  }

  @Test
  void aRenewalThatComesTooLateWaitsForTheEnd() {
    world.holdsLog = true;
    world.grant(7, 1_000);
    world.pass(1_200);
    assertEquals(LeaseFixture.remain(LeaseRenewer.ENDING), world.renew(7L));
    assertEquals(0, world.remaining(7));
    world.release();
    assertEquals(LeaseFixture.remain(LeaseRenewer.GONE), world.renew(7L));
  }

  @Test
  void aRenewalCountsIfTheLogHasRefusedTheEnd() {
    world.holdsLog = true;
    world.grant(7, 1_000);
    world.pass(1_200);
    world.held.remove().reply().complete(new WriteReply.Refused(Refusal.OVERLOADED));
    assertEquals(LeaseFixture.remain(1_000), world.renew(7L));
    world.pass(900);
    assertTrue(world.held.isEmpty());
    world.pass(300);
    assertEquals(1, world.held.size());
  }

  @Test
  void anEndOfUnknownOutcomeIsProposedAgain() {
    world.holdsLog = true;
    world.grant(7, 1_000);
    world.pass(1_200);
    world.held.remove().reply().complete(new WriteReply.Unknown("late"));
    assertEquals(LeaseFixture.remain(LeaseRenewer.ENDING), world.renew(7L));
    world.pass(100);
    world.release();
    assertFalse(world.exists(7));
  }

  @Test
  void aRevokedLeaseCanBeGrantedAgain() {
    world.grant(7, 1_000);
    world.pass(900);
    world.apply(new Command.RevokeLease(7));
    world.grant(7, 2_000);
    world.pass(1_800);
    assertTrue(world.exists(7));
    world.pass(400);
    assertFalse(world.exists(7));
  }

  @Test
  void manyLeasesEndInCommandsOfBoundedSize() {
    world.holdsLog = true;
    for (long id = 1; id <= 1_200; id++) {
      world.grant(id, 1_000);
    }
    world.pass(1_200);
    for (int left = 1_200; left > 0; left -= 500) {
      assertEquals(1, world.held.size(), "one at a time");
      Command.EndLeases end = (Command.EndLeases) world.held.element().command();
      assertEquals(Math.min(left, 500), end.leases().size());
      world.release();
    }
    assertTrue(world.machine.leases().isEmpty());
    assertTrue(world.held.isEmpty());
  }

  @Test
  void nobodyIsServedByAnOldAuthState() {
    world.grant(7, 1_000);
    User admin =
        new User(new UUID(1, 1), "admin", "hash", Role.ADMIN, Scope.ALL, false, false, 0, 1, 1);
    world.apply(new Command.ChangeAccess(new AccessChange.CreateFirstAdmin(admin, null)));
    world.pass(900);
    Request before = new Request(0, List.of(7L), List.of());
    assertEquals(new Response.AccessChanged(), world.clock.ask(before).join());
    assertEquals(100, world.remaining(7));
    long now = world.machine.authState().revision();
    Request after = new Request(now, List.of(7L), List.of());
    assertEquals(LeaseFixture.remain(1_000), world.clock.ask(after).join());
  }
}
