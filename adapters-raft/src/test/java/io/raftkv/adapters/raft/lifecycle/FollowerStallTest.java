package io.raftkv.adapters.raft.lifecycle;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class FollowerStallTest {
  private final FollowerStall stall = new FollowerStall();
  private long now;

  private boolean after(int seconds, boolean behind, long applied) {
    now += Duration.ofSeconds(seconds).toNanos();
    return stall.check(behind, applied, now);
  }

  /** The node has applied nothing yet, as after every restart, and its leader is ahead. */
  @Test
  void aNodeThatTookLongToStartHasNotStoodStill() {
    now = Duration.ofMinutes(5).toNanos();
    stall.begin(now);
    assertFalse(after(1, true, 0));
    assertFalse(after(14, true, 0));
    assertTrue(after(1, true, 0));
  }

  @Test
  void aFollowerStandsStillIfOnlyItsLeaderGoesOn() {
    stall.begin(now);
    assertFalse(after(10, true, 7));
    assertFalse(after(10, true, 8));
    assertFalse(after(20, false, 8), "an idle cluster");
    assertFalse(after(15, true, 8));
    assertTrue(after(1, true, 8));
  }
}
