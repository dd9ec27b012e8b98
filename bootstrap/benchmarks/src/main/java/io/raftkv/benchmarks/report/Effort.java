package io.raftkv.benchmarks.report;

/** The time that a report may take. */
public enum Effort {
  /** A long run, whose figures can be published. */
  FULL,
  /** A short run, which shows that the benchmarks work; its figures mean little. */
  QUICK;

  /** Returns the value that belongs to this effort. */
  public <T> T choose(T full, T quick) {
    return switch (this) {
      case FULL -> full;
      case QUICK -> quick;
    };
  }
}
