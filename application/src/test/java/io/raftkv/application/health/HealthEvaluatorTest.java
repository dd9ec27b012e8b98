package io.raftkv.application.health;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class HealthEvaluatorTest {
  private static final ProgressSample IDLE = new ProgressSample(false, 10, 5, 5, 100, false, null);

  private final HealthEvaluator evaluator = new HealthEvaluator(Duration.ofSeconds(2));
  private long now;

  /** Evaluates a sample once in each period of this time, and returns the last status. */
  private HealthStatus evaluateFor(Duration time, Supplier<ProgressSample> sample) {
    HealthStatus last = HealthStatus.WELL;
    for (Duration d = Duration.ZERO; d.compareTo(time) <= 0; d = d.plus(HealthEvaluator.PERIOD)) {
      now += HealthEvaluator.PERIOD.toNanos();
      last = evaluator.evaluate(sample.get(), null, GroupWatch.Result.WELL, now);
    }
    return last;
  }

  private static String notReady(HealthStatus status) {
    return requireNonNull(status.notReady()).code();
  }

  private static String fatalCondition(HealthStatus status) {
    return requireNonNull(status.fatalCondition()).code();
  }

  @Test
  void anIdleNodeIsHealthy() {
    assertEquals(HealthStatus.WELL, evaluateFor(Duration.ofMinutes(5), () -> IDLE));
  }

  @Test
  void aBusyNodeIsHealthy() {
    long[] at = {0};
    assertEquals(
        HealthStatus.WELL,
        evaluateFor(
            Duration.ofMinutes(5),
            () -> new ProgressSample(true, at[0]++, at[0] + 10_000, at[0], 900, false, null)));
  }

  @Test
  void aHangingWriteMakesTheNodeNotReadyButNeedsNoRestart() {
    ProgressSample stalled = new ProgressSample(true, 10, 5, 5, 0, false, null);
    assertEquals(HealthStatus.WELL, evaluateFor(Duration.ofMillis(2_500), () -> stalled));
    HealthStatus status = evaluateFor(Duration.ofMinutes(10), () -> stalled);
    assertEquals("disk_stalled", notReady(status));
    assertNull(status.fatalCondition(), "a restart does not repair a disk");
    assertEquals(HealthStatus.WELL, evaluateFor(Duration.ZERO, () -> IDLE));
  }

  @Test
  void unappliedEntriesMakeTheNodeNotReadyAndFinallyNeedARestart() {
    ProgressSample stalled = new ProgressSample(false, 10, 6, 5, 0, false, null);
    assertEquals(HealthStatus.WELL, evaluateFor(Duration.ofMillis(4_500), () -> stalled));
    HealthStatus status = evaluateFor(Duration.ofSeconds(30), () -> stalled);
    assertEquals("apply_stalled", notReady(status));
    assertTrue(requireNonNull(status.notReady()).message().startsWith("entry 6 is committed"));
    assertNull(status.fatalCondition(), "the node may still recover by itself");
    assertEquals(
        "apply_stalled", fatalCondition(evaluateFor(Duration.ofSeconds(30), () -> stalled)));
  }

  @Test
  void aLongReplayIsHealthy() {
    long[] applied = {0};
    HealthStatus status =
        evaluateFor(
            Duration.ofMinutes(30),
            () -> new ProgressSample(false, 0, 1_000_000, applied[0]++ / 4, 0, false, null));
    assertEquals(HealthStatus.WELL, status);
  }

  @Test
  void aFollowerWithoutContactToItsLeaderIsCutOffAfterAWhile() {
    ProgressSample silent = new ProgressSample(false, 10, 5, 5, 4_001, false, null);
    assertEquals(HealthStatus.WELL, evaluateFor(Duration.ZERO, () -> silent));
    HealthStatus status = evaluateFor(Duration.ofMinutes(10), () -> silent);
    assertEquals("cut_off", notReady(status));
    assertNull(status.fatalCondition(), "a restart does not repair a network");
  }

  @Test
  void aNodeThatHearsOfALeaderButNotFromItIsCutOffAfterAWhile() {
    ProgressSample unheard = new ProgressSample(false, 10, 5, 5, 0, false, "n2");
    assertEquals(HealthStatus.WELL, evaluateFor(Duration.ofSeconds(1), () -> unheard));

    HealthStatus status = evaluateFor(Duration.ofSeconds(1), () -> unheard);
    assertEquals("cut_off", notReady(status));
    assertTrue(requireNonNull(status.notReady()).message().startsWith("n2 says that it leads"));
    assertEquals(HealthStatus.WELL, evaluateFor(Duration.ZERO, () -> IDLE));
  }

  @Test
  void anEndedReplicaThatStaysDownNeedsARestart() {
    ProgressSample ended = new ProgressSample(false, 10, 0, 5, 0, true, null);
    assertEquals(HealthStatus.WELL, evaluateFor(Duration.ofSeconds(89), () -> ended));
    assertEquals("replica_ended", fatalCondition(evaluateFor(Duration.ofSeconds(1), () -> ended)));
    assertEquals(HealthStatus.WELL, evaluateFor(Duration.ZERO, () -> IDLE));
  }

  @Test
  void timeDuringWhichTheDiskHangsDoesNotCountForOtherFaults() {
    ProgressSample hung = new ProgressSample(true, 10, 6, 5, 0, true, null);
    HealthStatus status = evaluateFor(Duration.ofMinutes(10), () -> hung);
    assertEquals("disk_stalled", notReady(status));
    assertNull(status.fatalCondition(), "a restart does not repair a disk");
    ProgressSample ended = new ProgressSample(false, 11, 5, 5, 0, true, null);
    assertEquals(HealthStatus.WELL, evaluateFor(Duration.ofSeconds(89), () -> ended));
    assertEquals("replica_ended", fatalCondition(evaluateFor(Duration.ofSeconds(1), () -> ended)));
  }

  @Test
  void aPauseOfTheWholeProcessIsNotAFault() {
    ProgressSample busy = new ProgressSample(true, 10, 6, 5, 0, false, null);
    evaluateFor(Duration.ofSeconds(1), () -> busy);
    now += Duration.ofHours(1).toNanos();
    assertEquals(HealthStatus.WELL, evaluateFor(Duration.ZERO, () -> busy));
  }
}
