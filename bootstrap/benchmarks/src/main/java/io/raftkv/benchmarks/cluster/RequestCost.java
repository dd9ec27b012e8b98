package io.raftkv.benchmarks.cluster;

import io.raftkv.benchmarks.report.RatioTable;

/** The counters of all nodes for one request. A busy machine changes them less than times. */
public record RequestCost(double wakeUps, double allocatedKilobytes) {
  static final RequestCost MISSING = new RequestCost(Double.NaN, Double.NaN);

  /** Adds the counters to a table, below the row of their request. */
  public void addTo(RatioTable table, RequestCost baseline) {
    table.row("… wake-ups each", wakeUps, baseline.wakeUps);
    table.row("… KB allocated each", allocatedKilobytes, baseline.allocatedKilobytes);
  }
}
