package io.raftkv.benchmarks.report;

import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Creates histograms of latencies in nanoseconds, with three significant digits. */
public final class Latencies {
  private static final int DIGITS = 3;

  private Latencies() {}

  /** Creates an empty histogram for use by one thread. */
  public static Histogram histogram() {
    return new Histogram(DIGITS);
  }

  /** Creates an empty recorder, which any number of threads can use at once. */
  public static Recorder recorder() {
    return new Recorder(DIGITS);
  }

  /** Formats a percentile of the latencies, in µs. */
  public static String micros(Histogram latencies, double percentile) {
    return Figure.micros((double) latencies.getValueAtPercentile(percentile));
  }
}
