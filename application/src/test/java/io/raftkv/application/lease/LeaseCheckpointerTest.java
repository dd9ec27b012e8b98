package io.raftkv.application.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.port.log.LeaseRenewer.Response;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.standby.StandbyCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LeaseCheckpointerTest {
  private static final Response REPEAT = LeaseFixture.remain(LeaseRenewer.ENDING);
  private static final Response RENEWED = LeaseFixture.remain(10_000);

  private final LeaseFixture fixture = new LeaseFixture();

  @BeforeEach
  void grant() {
    fixture.restart(Duration.ofSeconds(1), null);
    fixture.grant(7, 10_000);
  }

  private long remainingAtNextLeader() {
    fixture.term++;
    return fixture.remaining(7);
  }

  private LeaseFixture.Held holdCheckpoint() {
    fixture.holdsLog = true;
    fixture.pass(1_000);
    fixture.holdsLog = false;
    return fixture.held.remove();
  }

  @Test
  void aLeaseEndsAlthoughLeadersChange() {
    for (long left = 8_000; left > 0; left -= 2_000) {
      fixture.pass(2_500);
      assertEquals(left, remainingAtNextLeader());
    }
    fixture.pass(2_000);
    assertFalse(fixture.exists(7));
  }

  @Test
  void frequentRenewalsWriteNothing() {
    for (int i = 0; i < 30; i++) {
      fixture.pass(900);
      assertEquals(RENEWED, fixture.renew(7L));
    }
    assertEquals(1, fixture.machine.view().appliedIndex());
  }

  @Test
  void aRenewalWaitsForOneCommandEvenAtALeaderWithoutCheckpoints() {
    fixture.pass(3_000);
    fixture.term++;
    fixture.restart(Duration.ZERO, null);
    fixture.holdsLog = true;
    assertEquals(REPEAT, fixture.renew(7L));
    assertEquals(7_000, fixture.remaining(7), "the next leader would give no more");
    fixture.pass(8_000);
    assertEquals(REPEAT, fixture.renew(7L));
    fixture.release();
    assertEquals(RENEWED, fixture.renew(7L));
    assertTrue(fixture.held.isEmpty());
    assertEquals(10_000, remainingAtNextLeader());
  }

  @Test
  void aCheckpointOfUnknownOutcomeCannotFollowARenewal() {
    LeaseFixture.Held late = holdCheckpoint();
    assertEquals(REPEAT, fixture.renew(7L));
    late.reply().complete(new WriteReply.Unknown("slow"));
    assertEquals(REPEAT, fixture.renew(7L));
    assertEquals(RENEWED, fixture.renew(7L));
    fixture.apply(late.command());
    assertEquals(10_000, remainingAtNextLeader());
  }

  @Test
  void aCheckpointIsVoidInAnotherTerm() {
    Command late = holdCheckpoint().command();
    fixture.term++;
    assertEquals(RENEWED, fixture.renew(7L));
    fixture.apply(late);
    assertEquals(10_000, remainingAtNextLeader());
  }

  @Test
  void aCheckpointSparesALaterLeaseWithTheSameId() {
    Command late = holdCheckpoint().command();
    fixture.apply(new Command.RevokeLease(7));
    fixture.grant(7, 10_000);
    fixture.apply(late);
    assertEquals(10_000, remainingAtNextLeader());
  }

  @Test
  void commandsAreBoundedAndRenewalsComeFirst() {
    for (int i = 0; i < 3 * LeaseCheckpointer.LEASES_AT_ONCE; i++) {
      fixture.grant(100 + i, 10_000);
    }
    fixture.holdsLog = true;
    fixture.pass(1_000);
    assertEquals(REPEAT, fixture.renew(7L));
    assertEquals(RENEWED, fixture.renew(1_000L), "its checkpoint is only queued");
    fixture.release();
    fixture.release();
    assertEquals(RENEWED, fixture.renew(7L));
    fixture.release();
    fixture.release();
    assertEquals(10_000, remainingAtNextLeader());
    assertEquals(10_000, fixture.remaining(1_000));
    assertEquals(9_000, fixture.remaining(1_599));
  }

  @Test
  void aSiteThatWasDemotedGivesTheFullTime() {
    fixture.pass(3_000);
    fixture.apply(new Command.StandbyOp(new StandbyCommand.Demote(5)));
    fixture.pass(3_000);
    fixture.apply(new Command.StandbyOp(new StandbyCommand.Promote(true)));
    assertEquals(10_000, fixture.remaining(7));
  }

  @Test
  void aRestoredStoreGivesTheFullTime() {
    fixture.pass(3_000);
    StateLoader loader = fixture.machine.loader();
    fixture.machine.leases().all().forEach(loader::add);
    fixture.machine.install(loader, fixture.machine.view().asRestored());
    fixture.expirer.tick();
    fixture.apply(new Command.Expire(List.of()));
    assertEquals(10_000, fixture.remaining(7));
    assertEquals(10_000, remainingAtNextLeader());
  }

  /** The log delays, refuses and reorders commands, and only some leaders write checkpoints. */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void aNewLeaderWouldKeepEveryPromiseAtAnyMoment(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Command> inDoubt = new ArrayList<>();
    long[] promised = new long[8];
    int shortened = 0;
    fixture.holdsLog = true;
    for (int step = 0; step < 10_000; step++) {
      fixture.pass(random.nextInt(60));
      if (random.nextInt(150) == 0) {
        fixture.term++;
        fixture.restart(Duration.ofMillis(300L * random.nextInt(4)), null);
      }
      advanceLog(random, inDoubt);
      for (int id = 1; id < promised.length; id++) {
        var lease = fixture.machine.leases().get(id);
        long given = lease == null ? 0 : lease.remainingMillis();
        assertTrue(fixture.millis + given >= promised[id], "lease " + id + " at step " + step);
        shortened += lease != null && given < lease.timeToLiveMillis() ? 1 : 0;
        promised[id] = Math.max(promised[id], fixture.millis + promise(random, id));
      }
    }
    assertTrue(shortened > 1_000, "too few checkpoints: " + shortened);
  }

  /** Returns the time in the response to a random request. */
  private long promise(SplittableRandom random, long id) {
    if (!fixture.exists(id)) {
      fixture.grant(id, random.nextInt(2_000, 8_000));
    }
    return random.nextInt(40) == 0
        ? ((Response.Remaining) fixture.renew(id)).millis().getFirst()
        : fixture.remaining(id);
  }

  private void advanceLog(SplittableRandom random, List<Command> inDoubt) {
    if (!inDoubt.isEmpty() && random.nextInt(10) == 0) {
      fixture.apply(inDoubt.remove(random.nextInt(inDoubt.size())));
    }
    if (fixture.held.isEmpty()) {
      return;
    }
    switch (random.nextInt(12)) {
      case 0 -> fixture.held.remove().reply().complete(new WriteReply.Refused(Refusal.OVERLOADED));
      case 1 -> {
        inDoubt.add(fixture.held.element().command());
        fixture.held.remove().reply().complete(new WriteReply.Unknown("slow"));
      }
      case 2, 3, 4, 5 -> fixture.release();
      default -> {}
    }
  }
}
