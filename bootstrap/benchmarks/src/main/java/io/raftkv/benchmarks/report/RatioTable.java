package io.raftkv.benchmarks.report;

import java.io.IOException;

/** A table that compares figures with a baseline. Not thread-safe. */
public final class RatioTable {
  private final Table table;
  private final StringBuilder failures = new StringBuilder();

  /** A measurement of one or more rows. */
  public interface Measurement<T> {
    T take() throws IOException, InterruptedException;
  }

  /** Creates a table whose baseline is etcd. */
  public RatioTable() {
    this("etcd");
  }

  /** Creates a table with this heading above the baseline. */
  public RatioTable(String baseline) {
    table = new Table("what", "RaftKV", baseline, "ratio");
  }

  /**
   * Returns the result of a measurement. If it fails, notes that below the table, where {@code
   * run.sh} finds it, and returns the substitute.
   */
  public <T> T attempt(String what, T substitute, Measurement<T> measurement)
      throws InterruptedException {
    try {
      return measurement.take();
    } catch (IOException | RuntimeException e) {
      failures.append("\n**Failed: ").append(what).append("**\n\n").append(e.toString().indent(4));
      return substitute;
    }
  }

  /** Adds a check that RaftKV should pass. */
  public void check(String what, boolean passes) {
    table.row(what, passes ? "passes" : "fails", Figure.NONE, Figure.NONE);
  }

  /** Adds a figure and its baseline. */
  public void row(String what, double figure, double baseline) {
    table.row(what, cell(figure), cell(baseline), Figure.times(figure, baseline));
  }

  /** Adds the medians of several rounds, with their ranges. */
  public void row(String what, Rounds figure, Rounds baseline) {
    table.row(
        what, figure.text(), baseline.text(), Figure.times(figure.median(), baseline.median()));
  }

  /** Adds rounds in which requests may have failed, and says so, since failures look fast. */
  public void row(String what, Rounds figure, Rounds baseline, long failed) {
    row(failed == 0 ? what : what + " (**" + failed + " failed**)", figure, baseline);
  }

  /** Adds a figure that has no baseline. */
  public void row(String what, double figure) {
    row(what, figure, Double.NaN);
  }

  /** Formats a number, and leaves out the decimals of a count. */
  private static String cell(double number) {
    return number % 1 == 0 ? Figure.of((long) number) : Figure.of(number);
  }

  /** Returns the table in Markdown, with a line break at the end. */
  public String markdown() {
    return table.markdown() + failures;
  }
}
