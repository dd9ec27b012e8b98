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

  private final LeaseFixture world = new LeaseFixture();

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
      world.millis += random.nextInt(1, 60);
      switch (random.nextInt(400)) {
        case 0 -> world.millis += random.nextInt(20_000); // a suspended process
        case 1 -> world.hasQuorum = !world.hasQuorum;
        case 2 -> world.term = LeaderTerm.NONE;
        case 3 -> world.holdsLog = !world.holdsLog;
        default -> {}
      }
      if (world.term == LeaderTerm.NONE && random.nextInt(20) == 0) {
        world.term = step + 2L; // later than all terms before
        world.hasQuorum = true;
      }
      while (world.term != LeaderTerm.NONE
          && !world.held.isEmpty()
          && (!world.holdsLog || random.nextInt(5) == 0)) {
        world.release();
      }
      world.clock.tick();
      assertKept(seed);
      int id = random.nextInt(1, LEASES + 1);
      if (world.exists(id)) {
        renew(random, id);
      } else if (world.term != LeaderTerm.NONE) {
        grant(random, id);
      }
    }
    world.term = 1_000_000;
    world.hasQuorum = true;
    world.holdsLog = false;
    world.pass(10_000);
    assertTrue(world.machine.leases().isEmpty(), "nobody renews any more");
  }

  private void grant(SplittableRandom random, int id) {
    long timeToLive = random.nextInt(1_000, 5_000);
    promised[id] = world.millis + timeToLive;
    world.grant(id, timeToLive);
  }

  private void renew(SplittableRandom random, int id) {
    long sent = world.millis;
    world.millis += random.nextInt(30);
    if (world.renew((long) id) instanceof Response.Remaining(List<Long> times)
        && times.getFirst() > 0) {
      promised[id] = sent + times.getFirst();
    }
  }

  private void assertKept(long seed) {
    for (int id = 1; id <= LEASES; id++) {
      assertTrue(
          world.exists(id) || world.millis >= promised[id],
          "lease " + id + " ended early with seed " + seed);
    }
  }
}
