package io.raftkv.application.lease;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.port.log.LeaderTerm;
import io.raftkv.application.port.log.LeaseRenewer.Response;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Lets random pauses, partitions and changes of leader happen to the clock of leases, while clients
 * renew and stop. No lease may end within the time that a renewal has returned, and none may
 * outlive its client.
 */
final class LeaseHistoryTest {
  private static final int LEASES = 20;

  private final LeaseFixture fixture = new LeaseFixture();

  /** The real time until which each client may rely on its lease. */
  private final long[] promised = new long[LEASES + 1];

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void noLeaseEndsWithinItsPromisedTime(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int id = 1; id <= LEASES; id++) {
      grant(random, id);
    }
    for (int step = 0; step < 20_000; step++) {
      fixture.millis += random.nextInt(1, 60);
      switch (random.nextInt(400)) {
        case 0 -> fixture.millis += random.nextInt(20_000); // a suspended process
        case 1 -> fixture.hasQuorum = !fixture.hasQuorum;
        case 2 -> fixture.term = LeaderTerm.NONE;
        case 3 -> fixture.holdsLog = !fixture.holdsLog;
        default -> {}
      }
      if (fixture.term == LeaderTerm.NONE && random.nextInt(20) == 0) {
        fixture.term = step + 2L; // later than all terms before
        fixture.hasQuorum = true;
      }
      while (fixture.term != LeaderTerm.NONE
          && !fixture.held.isEmpty()
          && (!fixture.holdsLog || random.nextInt(5) == 0)) {
        fixture.release();
      }
      fixture.expirer.tick();
      assertKept(seed);
      int id = random.nextInt(1, LEASES + 1);
      if (fixture.exists(id)) {
        renew(random, id);
      } else if (fixture.term != LeaderTerm.NONE) {
        grant(random, id);
      }
    }
    fixture.term = 1_000_000;
    fixture.hasQuorum = true;
    fixture.holdsLog = false;
    fixture.pass(10_000);
    assertTrue(fixture.machine.leases().all().isEmpty(), "nobody renews any more");
  }

  private void grant(SplittableRandom random, int id) {
    long timeToLive = random.nextInt(1_000, 5_000);
    promised[id] = fixture.millis + timeToLive;
    fixture.grant(id, timeToLive);
  }

  private void renew(SplittableRandom random, int id) {
    long sent = fixture.millis;
    fixture.millis += random.nextInt(30);
    if (fixture.renew((long) id) instanceof Response.Remaining(List<Long> times, _)
        && times.getFirst() > 0) {
      promised[id] = sent + times.getFirst();
    }
  }

  private void assertKept(long seed) {
    for (int id = 1; id <= LEASES; id++) {
      assertTrue(
          fixture.exists(id) || fixture.millis >= promised[id],
          "lease " + id + " ended early with seed " + seed);
    }
  }
}
