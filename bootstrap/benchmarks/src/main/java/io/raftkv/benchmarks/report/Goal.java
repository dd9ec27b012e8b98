package io.raftkv.benchmarks.report;

import java.util.function.BiPredicate;

/**
 * A limit for a figure, or for its ratio to a baseline. A figure that is NaN meets no goal.
 *
 * @param text the goal as a table shows it
 * @param condition the test of the figure and the baseline, in this order
 */
public record Goal(String text, BiPredicate<Double, Double> condition) {
  /** The goal of a figure that is only reported. */
  public static final Goal NONE = new Goal(Figure.NONE, (_, _) -> true);

  public static Goal atMost(double limit) {
    return new Goal(limit == 0 ? "0" : "≤ " + Figure.of(limit), (figure, _) -> figure <= limit);
  }

  public static Goal atLeast(long limit) {
    return new Goal("≥ " + Figure.of(limit), (figure, _) -> figure >= limit);
  }

  public static Goal ratioAtMost(double limit) {
    return new Goal("≤ " + Figure.times(limit, 1), (figure, base) -> figure / base <= limit);
  }

  public static Goal ratioAtLeast(double limit) {
    return new Goal("≥ " + Figure.times(limit, 1), (figure, base) -> figure / base >= limit);
  }

  /** Returns a goal that requires this goal and the other one. */
  public Goal and(Goal other) {
    return new Goal(text + " and " + other.text, condition.and(other.condition));
  }

  /** Returns a goal that is also missed if requests have failed, since failures would look fast. */
  public Goal withoutFailures(long failed) {
    return failed == 0 ? this : new Goal(text + ", no failures", (_, _) -> false);
  }
}
