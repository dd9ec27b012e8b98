package io.raftkv.benchmarks.report;

/** The time that a report may take. */
public enum Effort {
  /** A long run, whose figures can be published. */
  FULL,
  /** A short run, which shows that the benchmarks work; its figures mean little. */
  QUICK;

  /**
   * Returns the rounds of a long section. The property {@code raftkv.bench.rounds} may set them.
   */
  public int rounds() {
    return Integer.getInteger("raftkv.bench.rounds", choose(3, 1));
  }

  /** Returns the value that belongs to this effort. */
  public <T> T choose(T full, T quick) {
    return switch (this) {
      case FULL -> full;
      case QUICK -> quick;
    };
  }
}
