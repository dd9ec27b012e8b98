package io.raftkv.adapters.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SnapshotPolicyTest {
  private static final long MIB = 1 << 20;

  private long valueBytes;
  private final SnapshotPolicy policy = new SnapshotPolicy(10_000, () -> valueBytes);

  private void write(int large, int small) {
    for (int i = 0; i < large; i++) {
      valueBytes += MIB;
      policy.applied(1, MIB);
    }
    for (int i = 0; i < small; i++) {
      policy.applied(1, 100);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0, 32, 100, true",
    "0, 32, 99, false",
    "0, 31, 100, false",
    "0, 255, 0, false",
    "0, 256, 0, true",
    "10, 39, 100, false",
    "10, 40, 100, true"
  })
  void largeValuesCauseASnapshotSoonerOnceTheyEnd(
      int snapshotMib, int large, int small, boolean isDue) {
    policy.newestHas(snapshotMib * MIB, 0);
    write(large, small);
    assertEquals(isDue, policy.isDue());
  }

  @Test
  void aBurstLastsWhileLargeValuesComeAndCausesOneSnapshot() {
    write(40, 99);
    write(1, 99);
    assertFalse(policy.isDue());
    write(0, 1);
    assertTrue(policy.isDue());

    policy.snapshotStarted();
    write(1, 1_000);
    assertFalse(policy.isDue());
  }
}
