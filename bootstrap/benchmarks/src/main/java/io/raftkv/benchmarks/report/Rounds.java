package io.raftkv.benchmarks.report;

import java.util.Collections;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** One figure from several rounds of a measurement. If a round lacks it, the median is NaN. */
public record Rounds(List<Double> figures) {
  /** Takes a figure from the result of each round. */
  public static <T> Rounds of(List<T> results, ToDoubleFunction<T> figure) {
    return new Rounds(results.stream().map(figure::applyAsDouble).toList());
  }

  public double median() {
    return figures.isEmpty() || figures.contains(Double.NaN)
        ? Double.NaN
        : Figure.median(figures.stream().mapToDouble(Double::doubleValue).toArray());
  }

  /** Returns the median, with the least and the greatest figure in parentheses. */
  public String text() {
    return Double.isNaN(median())
        ? Figure.NONE
        : "%s (%s–%s)"
            .formatted(
                Figure.of(median()),
                Figure.of(Collections.min(figures).doubleValue()),
                Figure.of(Collections.max(figures).doubleValue()));
  }
}
