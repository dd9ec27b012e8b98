package io.raftkv.application.fairness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ConcurrencyLimitTest {
  private static final int LEAST = 64;
  private static final long MILLI = 1_000_000;

  private boolean isBusy;
  private final ConcurrencyLimit limit = new ConcurrencyLimit(LEAST, 100_000, () -> isBusy);

  private void calm(long nanos) {
    for (int i = 0; i < 50; i++) {
      limit.observe(nanos, 1, limit.round(), true, false);
    }
  }

  /** Fills the limit so many times while more requests wait, and returns its greatest value. */
  private long flood(int times, LongUnaryOperator nanosByPosition) {
    long most = 0;
    for (int i = 0; i < times; i++) {
      long round = limit.round();
      LongStream.range(0, limit.now())
          .forEach(
              at -> limit.observe(nanosByPosition.applyAsLong(at), 1, round, at < LEAST, true));
      most = Math.max(most, limit.now());
    }
    return most;
  }

  @Test
  void aFloodIsNotTakenForDistanceBeforeTheNodeKnowsThatItIsBusy() {
    calm(2 * MILLI);
    assertTrue(flood(20, at -> (10 + at / 2) * MILLI) < 3 * LEAST);
  }

  @Test
  void oneQuickRequestRaisesNoLimit() {
    isBusy = true;
    assertEquals(LEAST, flood(20, at -> at == 0 ? MILLI : 20 * MILLI));
  }

  @Test
  void aKnownDistanceRaisesTheLimitAtOnceAndALongDelayHalvesIt() {
    calm(100 * MILLI);
    assertEquals(1_024, flood(4, _ -> 100 * MILLI));
    assertEquals(512, flood(1, _ -> 500 * MILLI));
  }

  @Test
  void aBusyNodeStillAllowsForTheDistance() {
    calm(MILLI);
    calm(50 * MILLI);
    isBusy = true;
    assertTrue(flood(10, at -> (50 + at / 10) * MILLI) > 10 * LEAST);
  }
}
