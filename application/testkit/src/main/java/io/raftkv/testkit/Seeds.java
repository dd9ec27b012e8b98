package io.raftkv.testkit;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.PrimitiveIterator;
import java.util.stream.LongStream;

/**
 * The seeds of a random test. A test runs its fixed seeds, so a build never fails by chance. {@code
 * -Draftkv.seed=N} runs one seed instead, and {@code -Draftkv.seconds=S} draws new seeds for that
 * long.
 */
public final class Seeds {
  /** One run of a random test. */
  @FunctionalInterface
  public interface Trial {
    void run(long seed) throws Exception;
  }

  private Seeds() {}

  /** Returns whether the fixed seeds run. Only then may a test rely on what they reach. */
  public static boolean areFixed() {
    return Long.getLong("raftkv.seed") == null && Long.getLong("raftkv.seconds") == null;
  }

  /** Returns the seeds to run. New seeds end when the time since this call is over. */
  public static LongStream of(LongStream fixed) {
    Long only = Long.getLong("raftkv.seed");
    if (only != null) {
      return LongStream.of(only);
    }
    Long seconds = Long.getLong("raftkv.seconds");
    if (seconds == null) {
      return fixed;
    }
    long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    return new SecureRandom().longs(0, 1L << 48).takeWhile(_ -> System.nanoTime() - end < 0);
  }

  /**
   * Runs the trial with each seed, until the first failure.
   *
   * @throws AssertionError with the seed of the trial that failed
   */
  public static void forEach(LongStream fixed, Trial trial) {
    PrimitiveIterator.OfLong seeds = of(fixed).iterator();
    for (int count = 1; seeds.hasNext(); count++) {
      long seed = seeds.nextLong();
      try {
        trial.run(seed);
      } catch (Exception | AssertionError e) {
        throw new AssertionError(
            "run " + count + " failed; repeat it with -Draftkv.seed=" + seed, e);
      }
    }
  }
}
