package io.raftkv.bootstrap.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CpuShortageTest {
  private long nanos;

  @ParameterizedTest
  @CsvSource({"0.6, 0.9, true", "0.6, 0.5, false", "0.1, 1, false", "2, -1, false"})
  void aNodeIsShortIfItHasAPartInAFullMachine(double ownCores, double load, boolean isShort) {
    CpuShortage cpu = new CpuShortage(2, () -> nanos, () -> (long) (ownCores * nanos), () -> load);
    nanos = CpuShortage.PERIOD_NANOS - 1;
    assertFalse(cpu.isShort());
    nanos++;
    assertEquals(isShort, cpu.isShort());
  }
}
