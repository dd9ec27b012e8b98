package io.raftkv.application.standby;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.admin.SiteReport;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StandbyProgressTest {
  @ParameterizedTest
  @CsvSource({
    "REFUSED, 1, 19000, null",
    "REFUSED, 1, 42000, the other site is 42 s behind",
    "REFUSED, 1, -1, the other site has no current copy",
    "REFUSED, 3, 0, the other site has no current copy",
    "TAKEN, 0, -1, the other site takes writes"
  })
  void onlyACurrentCopyOfThisStoreCounts(
      SiteReport.Writes writes, long peer, long lag, String problem) {
    String found =
        String.valueOf(
            StandbyProgress.judge(1, new SiteReport(2, writes, peer, 5, false, 5, lag, 0)));
    assertTrue(found.startsWith(problem), found);
  }
}
