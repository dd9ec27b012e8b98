package io.raftkv.benchmarks.report;

import java.util.Arrays;
import java.util.Locale;

/** Formats numbers for the report, with decimals only as far as three digits allow. */
public final class Figure {
  /** The text of a table cell for which nothing was measured. */
  public static final String NONE = "-";

  private Figure() {}

  /** Formats a number, with commas between groups of thousands. */
  public static String of(double number) {
    if (Double.isNaN(number) || Double.isInfinite(number)) {
      return NONE;
    }
    double size = Math.abs(number);
    int decimals = size >= 100 || number == 0 ? 0 : size >= 10 ? 1 : 2;
    return String.format(Locale.ROOT, "%,." + decimals + "f", number);
  }

  public static String of(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  /** Formats bytes as MB, of a million bytes each. */
  public static String megabytes(long bytes) {
    return of((double) bytes / 1e6);
  }

  /** Formats the ratio {@code a / b}, such as "2.5×". */
  public static String times(double a, double b) {
    double times = a / b;
    return Double.isNaN(times) || Double.isInfinite(times) ? NONE : of(times) + "×";
  }

  /** Returns the median: the middle sample, or the mean of the two middle samples. */
  public static double median(double... samples) {
    double[] sorted = samples.clone();
    Arrays.sort(sorted);
    int half = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
  }
}
