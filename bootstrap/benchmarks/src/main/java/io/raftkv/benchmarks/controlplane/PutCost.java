package io.raftkv.benchmarks.controlplane;

import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.RatioTable;
import io.raftkv.benchmarks.report.Rounds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Compares the processor time that a put costs all three nodes, in alternating rounds. */
public final class PutCost {
  private static final int KEYS = 10_000;
  private static final int ROUNDS = 3;

  private PutCost() {}

  /** Runs the benchmark and returns its section of the report. */
  public static String section(Effort effort) throws IOException, InterruptedException {
    RatioTable table = Side.newTable();
    try (Side ours = Side.ours("put-cpu", null);
        Side baseline = Side.baseline("put-cpu", null)) {
      for (Side side : List.of(ours, baseline)) {
        side.start();
        var _ = side.measure("fill", KEYS, 0);
        var _ = side.measure("write", KEYS, effort.choose(30, 1));
        var _ = side.measure("write", KEYS, effort.choose(25, 1), "-workers=1");
      }
      for (int workers : List.of(1, 64)) {
        List<LoadResult> own = new ArrayList<>();
        List<LoadResult> others = new ArrayList<>();
        for (int round = effort.choose(ROUNDS, 1); round > 0; round--) {
          own.add(ours.measure("write", KEYS, effort.choose(6, 1), "-workers=" + workers));
          others.add(baseline.measure("write", KEYS, effort.choose(6, 1), "-workers=" + workers));
        }
        table.row(
            "put, " + workers + " at a time, CPU µs",
            Rounds.of(own, LoadResult::cpuMicros),
            Rounds.of(others, LoadResult::cpuMicros),
            own.stream().mapToLong(LoadResult::failed).sum());
        table.row(
            "… of that JIT compilers, %",
            Rounds.of(own, one -> one.usage().compilerPercent()),
            Rounds.of(others, one -> one.usage().compilerPercent()));
      }
    }
    return "### The processor time of a put\n\n" + table.markdown();
  }
}
