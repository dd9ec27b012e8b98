package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class RevisionBumpTest {
  @Test
  void bumpsOfAPrimaryStayAwayFromTheRevisionsOfItsStandby() {
    long primary = RevisionBump.after(0, 0);
    long standby = RevisionBump.farAbove(primary, primary, 0);
    for (int bumps = 0; bumps < 3; bumps++) {
      primary = RevisionBump.after(primary, 0);
      assertTrue(Math.abs(standby - primary) >= RevisionBump.LEAST / 2);
    }
  }
}
