package io.raftkv.application.standby;

import static io.raftkv.application.api.admin.SiteReport.Writes.REFUSED;
import static io.raftkv.application.api.admin.SiteReport.Writes.TAKEN;
import static io.raftkv.application.api.admin.SiteReport.Writes.UNDECIDED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.admin.SiteReport;
import io.raftkv.application.standby.SiteVerdict.Serve;
import io.raftkv.application.standby.SiteVerdict.StepDown;
import io.raftkv.application.standby.SiteVerdict.Wait;
import org.junit.jupiter.api.Test;

class SiteVerdictTest {
  private static SiteReport own(long revision) {
    return new SiteReport(1, UNDECIDED, 0, revision, false, 0, 0, 0);
  }

  private static SiteReport other(SiteReport.Writes writes, long peer, long revision) {
    return new SiteReport(2, writes, peer, revision, false, peer == 0 ? 0 : revision, 0, 0);
  }

  @Test
  void theFirstWriteDecidesBetweenTwoNewSites() {
    assertEquals(new Serve(false), SiteVerdict.of(own(0), other(TAKEN, 0, 0)));
    assertEquals(new Serve(true), SiteVerdict.of(own(1), other(TAKEN, 0, 0)));
    assertInstanceOf(StepDown.class, SiteVerdict.of(own(0), other(TAKEN, 0, 1)));
  }

  @Test
  void aPrimaryStepsDownIfItsStandbyHasMore() {
    assertEquals(new Serve(true), SiteVerdict.of(own(5), other(REFUSED, 1, 5)));
    assertInstanceOf(StepDown.class, SiteVerdict.of(own(4), other(REFUSED, 1, 5)));
    assertInstanceOf(StepDown.class, SiteVerdict.of(own(0), other(REFUSED, 3, 5)));
    assertEquals(new Serve(false), SiteVerdict.of(own(9), other(REFUSED, 3, 5)));
  }

  @Test
  void neitherAStartingSiteNorTheStoreItselfDemotesACluster() {
    assertInstanceOf(Wait.class, SiteVerdict.of(own(5), other(UNDECIDED, 0, 9)));
    assertInstanceOf(
        Wait.class, SiteVerdict.of(own(5), new SiteReport(1, TAKEN, 0, 5, false, 0, 0, 0)));
  }

  @Test
  void aBucketStopsAnOlderStoreAndARestoredOneButNoPromotedOne() {
    SiteReport primary = new SiteReport(2, TAKEN, 0, 5, false, 0, 0, 1_000);
    assertInstanceOf(StepDown.class, SiteVerdict.ofArchive(own(0), primary, false, false, 99_000));
    assertInstanceOf(StepDown.class, SiteVerdict.ofArchive(own(5), primary, false, false, 99_000));
    assertEquals(new Serve(true), SiteVerdict.ofArchive(own(9), primary, false, true, 2_000));
    assertInstanceOf(Wait.class, SiteVerdict.ofArchive(own(9), primary, true, false, 2_000));
    assertInstanceOf(StepDown.class, SiteVerdict.ofArchive(own(9), primary, true, true, 2_000));
    assertEquals(new Serve(false), SiteVerdict.ofArchive(own(9), primary, true, false, 99_000));
  }
}
