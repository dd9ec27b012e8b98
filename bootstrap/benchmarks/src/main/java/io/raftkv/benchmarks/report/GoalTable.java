package io.raftkv.benchmarks.report;

import java.io.IOException;

/** A table that compares figures with a baseline and with their goals. Not thread-safe. */
public final class GoalTable {
  private final Table table;
  private final StringBuilder failures = new StringBuilder();

  /** A measurement of one or more rows. */
  public interface Measurement<T> {
    T take() throws IOException, InterruptedException;
  }

  /** Creates a table whose baseline is etcd. */
  public GoalTable() {
    this("etcd");
  }

  /** Creates a table with this heading above the baseline. */
  public GoalTable(String baseline) {
    table = new Table("what", "RaftKV", baseline, "ratio", "goal", "met");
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
    table.row(
        what, passes ? "passes" : "fails", Figure.NONE, Figure.NONE, "passes", Figure.met(passes));
  }

  /** Adds a figure that has a goal. */
  public void row(String what, double figure, double baseline, Goal goal) {
    row(what, cell(figure), cell(baseline), figure, baseline, goal);
  }

  /** Adds the medians of several rounds, with their ranges. */
  public void row(String what, Rounds figure, Rounds baseline, Goal goal) {
    row(what, figure.text(), baseline.text(), figure.median(), baseline.median(), goal);
  }

  private void row(
      String what, String shown, String baselineShown, double figure, double baseline, Goal goal) {
    String met =
        goal.equals(Goal.NONE) ? Figure.NONE : Figure.met(goal.condition().test(figure, baseline));
    table.row(what, shown, baselineShown, Figure.times(figure, baseline), goal.text(), met);
  }

  /** Adds a figure that has no goal. */
  public void row(String what, double figure, double baseline) {
    row(what, figure, baseline, Goal.NONE);
  }

  /** Adds a figure that has neither a baseline nor a goal. */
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
