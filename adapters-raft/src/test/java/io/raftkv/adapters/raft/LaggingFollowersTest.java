package io.raftkv.adapters.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the bounds of the log that a leader keeps for its followers. */
final class LaggingFollowersTest {
  private long now;
  private final LaggingFollowers lagging = new LaggingFollowers(() -> now);

  private long limit(long oldest, long second, long third, boolean hasRoom) {
    return lagging.purgeLimit(oldest, Map.of("n2", second, "n3", third), hasRoom);
  }

  @Test
  void eachFollowerHasItsOwnTime() {
    assertEquals(9, limit(50, 10, 60, true));
    now += LaggingFollowers.KEPT.toNanos() - 1;
    assertEquals(9, limit(70, 10, 60, true));
    now++;
    assertEquals(59, limit(80, 10, 60, true));
    assertEquals(90, limit(90, 10, 95, true));
  }

  @Test
  void aFollowerThatWasGivenUpCountsAgainOnceItHasCaughtUp() {
    assertEquals(50, limit(50, 10, 99, false));
    assertEquals(60, limit(60, 10, 99, true));
    assertEquals(70, limit(70, 75, 99, true));
    assertEquals(74, limit(80, 75, 99, true));
  }

  @Test
  void theKeptLogIsSmallerThanATransfer() {
    assertFalse(LaggingFollowers.isWorthKeeping(0, 0));
    assertTrue(LaggingFollowers.isWorthKeeping(499, 1_000));
    assertFalse(LaggingFollowers.isWorthKeeping(500, 1_000));
    assertFalse(LaggingFollowers.isWorthKeeping(LaggingFollowers.LOG_BYTES_MAX, Long.MAX_VALUE));
  }
}
