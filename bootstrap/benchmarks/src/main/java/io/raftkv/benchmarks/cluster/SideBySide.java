package io.raftkv.benchmarks.cluster;

import io.raftkv.benchmarks.report.RatioTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Two running clusters that get the same load in turns, so that a busy machine slows both alike.
 *
 * @param ours the cluster to judge
 * @param theirs the baseline
 */
record SideBySide(Servers ours, Servers theirs) {
  private static final double MILLIS = 1e3;

  /** The medians of both clusters under one load. */
  record Medians(Sample ours, Sample theirs) {
    /** Adds the rates, the latencies and the processor times to a table. */
    void addTo(RatioTable table, String what) {
      table.row(what + ", requests/s", ours.perSecond(), theirs.perSecond());
      table.row("… P50, ms", ours.p50Micros() / MILLIS, theirs.p50Micros() / MILLIS);
      table.row("… P99, ms", ours.p99Micros() / MILLIS, theirs.p99Micros() / MILLIS);
      table.row("… CPU each, µs", ours.serverCpuMicros(), theirs.serverCpuMicros());
    }
  }

  /** Measures both clusters in alternating rounds. */
  Medians inTurns(int rounds, Sample.Load load) throws IOException, InterruptedException {
    List<Sample> a = new ArrayList<>();
    List<Sample> b = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      a.add(Sample.take(ours, load));
      b.add(Sample.take(theirs, load));
    }
    return new Medians(Sample.median(a), Sample.median(b));
  }
}
