package io.raftkv.application.health;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class HealthEvaluatorTest {
  private static final ProgressSample IDLE = new ProgressSample(false, 10, 5, 5, 100, false);

  private final HealthEvaluator judge = new HealthEvaluator(Duration.ofSeconds(2));
  private long now;

  /** Evaluates a sample once in each period of this time, and returns the last status. */
  private HealthStatus judgeFor(Duration time, Supplier<ProgressSample> vitals) {
    HealthStatus last = HealthStatus.WELL;
    for (Duration d = Duration.ZERO; d.compareTo(time) <= 0; d = d.plus(HealthEvaluator.PERIOD)) {
      now += HealthEvaluator.PERIOD.toNanos();
      last = judge.judge(vitals.get(), now);
    }
    return last;
  }

  private static String notReady(HealthStatus judgement) {
    return requireNonNull(judgement.notReady()).code();
  }

  private static String ailment(HealthStatus judgement) {
    return requireNonNull(judgement.ailment()).code();
  }

  @Test
  void anIdleNodeIsHealthy() {
    assertEquals(HealthStatus.WELL, judgeFor(Duration.ofMinutes(5), () -> IDLE));
  }

  @Test
  void aBusyNodeIsHealthy() {
    long[] at = {0};
    assertEquals(
        HealthStatus.WELL,
        judgeFor(
            Duration.ofMinutes(5),
            () -> new ProgressSample(true, at[0]++, at[0] + 10_000, at[0], 900, false)));
  }

  @Test
  void aHangingWriteMakesTheNodeNotReadyButNeedsNoRestart() {
    ProgressSample stalled = new ProgressSample(true, 10, 5, 5, 0, false);
    assertEquals(HealthStatus.WELL, judgeFor(Duration.ofMillis(2_500), () -> stalled));
    HealthStatus judgement = judgeFor(Duration.ofMinutes(10), () -> stalled);
    assertEquals("disk_stalled", notReady(judgement));
    assertNull(judgement.ailment(), "a restart does not repair a disk");
    assertEquals(HealthStatus.WELL, judgeFor(Duration.ZERO, () -> IDLE));
  }

  @Test
  void unappliedEntriesMakeTheNodeNotReadyAndFinallyNeedARestart() {
    ProgressSample stalled = new ProgressSample(false, 10, 6, 5, 0, false);
    assertEquals(HealthStatus.WELL, judgeFor(Duration.ofMillis(4_500), () -> stalled));
    HealthStatus judgement = judgeFor(Duration.ofSeconds(30), () -> stalled);
    assertEquals("apply_stalled", notReady(judgement));
    assertTrue(requireNonNull(judgement.notReady()).message().startsWith("entry 6 is committed"));
    assertNull(judgement.ailment(), "the node may still recover by itself");
    assertEquals("apply_stalled", ailment(judgeFor(Duration.ofSeconds(30), () -> stalled)));
  }

  @Test
  void aLongReplayIsHealthy() {
    long[] applied = {0};
    HealthStatus judgement =
        judgeFor(
            Duration.ofMinutes(30),
            () -> new ProgressSample(false, 0, 1_000_000, applied[0]++ / 4, 0, false));
    assertEquals(HealthStatus.WELL, judgement);
  }

  @Test
  void aFollowerWithoutContactToItsLeaderIsCutOffAfterAWhile() {
    ProgressSample silent = new ProgressSample(false, 10, 5, 5, 4_001, false);
    assertEquals(HealthStatus.WELL, judgeFor(Duration.ZERO, () -> silent));
    HealthStatus judgement = judgeFor(Duration.ofMinutes(10), () -> silent);
    assertEquals("cut_off", notReady(judgement));
    assertNull(judgement.ailment(), "a restart does not repair a network");
  }

  @Test
  void anEndedReplicaThatStaysDownNeedsARestart() {
    ProgressSample ended = new ProgressSample(false, 10, 0, 5, 0, true);
    assertEquals(HealthStatus.WELL, judgeFor(Duration.ofSeconds(89), () -> ended));
    assertEquals("replica_ended", ailment(judgeFor(Duration.ofSeconds(1), () -> ended)));
    assertEquals(HealthStatus.WELL, judgeFor(Duration.ZERO, () -> IDLE));
  }

  @Test
  void timeDuringWhichTheDiskHangsDoesNotCountForOtherFaults() {
    ProgressSample hung = new ProgressSample(true, 10, 6, 5, 0, true);
    HealthStatus judgement = judgeFor(Duration.ofMinutes(10), () -> hung);
    assertEquals("disk_stalled", notReady(judgement));
    assertNull(judgement.ailment(), "a restart does not repair a disk");
    ProgressSample ended = new ProgressSample(false, 11, 5, 5, 0, true);
    assertEquals(HealthStatus.WELL, judgeFor(Duration.ofSeconds(89), () -> ended));
    assertEquals("replica_ended", ailment(judgeFor(Duration.ofSeconds(1), () -> ended)));
  }

  @Test
  void aPauseOfTheWholeProcessIsNotAFault() {
    ProgressSample busy = new ProgressSample(true, 10, 6, 5, 0, false);
    judgeFor(Duration.ofSeconds(1), () -> busy);
    now += Duration.ofHours(1).toNanos();
    assertEquals(HealthStatus.WELL, judgeFor(Duration.ZERO, () -> busy));
  }
}
