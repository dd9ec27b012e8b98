package io.raftkv.simulation.engine;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The random numbers of one run. All parts of the run draw from this one sequence. */
public final class SeededRandom implements RandomGenerator {
  private final SplittableRandom random;

  public SeededRandom(long seed) {
    random = new SplittableRandom(seed);
  }

  @Override
  public long nextLong() {
    return random.nextLong();
  }

  public boolean chance(double probability) {
    return nextDouble() < probability;
  }

  /** Returns a number between the bounds, both included. */
  public int between(int least, int most) {
    return nextInt(least, most + 1);
  }

  /** Returns a time between positive bounds. Each order of magnitude is equally likely. */
  public Duration millis(double least, double most) {
    return Duration.ofNanos(
        (long) (1e6 * least * StrictMath.exp(nextDouble() * StrictMath.log(most / least))));
  }

  public <T> T pick(List<T> choices) {
    return choices.get(nextInt(choices.size()));
  }

  public int oneOf(int... choices) {
    return choices[nextInt(choices.length)];
  }
}
