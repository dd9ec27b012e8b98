package io.raftkv.adapters.raft.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterClockTest {
  private static void assertAhead(long expected, Long... ofOthers) {
    assertEquals(expected, ClusterClock.ofMajority(List.of(ofOthers)));
  }

  @Test
  void clockIsWrongIfAMajorityContradictsIt() {
    assertAhead(8L, 9L, 8L);
    assertAhead(7L, 9L, 8L, 7L);
    assertAhead(7L, 9L, 8L, 7L, -9L);
    assertAhead(-8L, -9L, -8L);
    assertAhead(-7L, -9L, -8L, -7L, 9L);
  }

  @Test
  void clockIsRightWithoutAContradictingMajority() {
    assertAhead(0L);
    assertAhead(0L, 9L);
    assertAhead(0L, -9L);
    assertAhead(0L, 9L, 0L);
    assertAhead(0L, 9L, -9L);
    assertAhead(0L, -9L, 0L);
    assertAhead(0L, 9L, 9L, 0L);
    assertAhead(0L, 9L, 9L, -9L, -9L);
  }
}
