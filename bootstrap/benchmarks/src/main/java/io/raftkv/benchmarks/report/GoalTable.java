package io.raftkv.benchmarks.report;

/** A table that compares figures with a baseline and with their goals. Not thread-safe. */
public final class GoalTable {
  private final Table table;

  /** Creates a table whose baseline is etcd. */
  public GoalTable() {
    this("etcd");
  }

  /** Creates a table with this heading above the baseline. */
  public GoalTable(String baseline) {
    table = new Table("what", "RaftKV", baseline, "ratio", "goal", "met");
  }

  /** Adds a figure that has a goal. */
  public void row(String what, double figure, double baseline, Goal goal) {
    add(what, figure, baseline, goal.text(), Figure.met(goal.condition().test(figure, baseline)));
  }

  /** Adds a figure that has no goal. */
  public void row(String what, double figure, double baseline) {
    add(what, figure, baseline, Figure.NONE, Figure.NONE);
  }

  /** Adds a figure that has neither a baseline nor a goal. */
  public void row(String what, double figure) {
    row(what, figure, Double.NaN);
  }

  private void add(String what, double figure, double baseline, String goal, String met) {
    table.row(what, cell(figure), cell(baseline), Figure.times(figure, baseline), goal, met);
  }

  /** Formats a number, and leaves out the decimals of a count. */
  private static String cell(double number) {
    return number % 1 == 0 ? Figure.of((long) number) : Figure.of(number);
  }

  /** Returns the table in Markdown, with a line break at the end. */
  public String markdown() {
    return table.markdown();
  }
}
