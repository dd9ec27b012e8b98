package io.raftkv.benchmarks.controlplane;

import io.raftkv.benchmarks.cluster.Certificates;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.RatioTable;
import io.raftkv.benchmarks.report.Rounds;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToDoubleFunction;

/**
 * Compares what two clusters with mutual TLS cost when idle and at light loads. Both get each load
 * at the same time, since they leave most of the machine free.
 */
public final class EverydayLoad {
  private static final int KEYS = 10_000;

  /** The updates a second in each round. The warm-up has the last rate. */
  private static final List<Integer> RATES = List.of(0, 10, 100);

  private final Side ours;
  private final Side theirs;
  private final String certificates;
  private final List<Pair> pairs = new ArrayList<>();

  private record Pair(int rate, LoadResult ours, LoadResult theirs) {}

  private EverydayLoad(Side ours, Side theirs, Certificates tls) {
    this.ours = ours;
    this.theirs = theirs;
    this.certificates = "-certs=" + tls.folder();
  }

  /** Runs the benchmark and returns its section of the report. */
  public static String section(Effort effort) throws IOException, InterruptedException {
    try (WorkFolder work = WorkFolder.create("certificates")) {
      Certificates tls = Certificates.create(work.path().toAbsolutePath().resolve("tls"));
      try (Side ours = Side.ours("everyday", tls);
          Side theirs = Side.baseline("everyday", tls)) {
        return "### Everyday load\n\n" + new EverydayLoad(ours, theirs, tls).measure(effort);
      }
    }
  }

  private String measure(Effort effort) throws IOException, InterruptedException {
    for (Side side : List.of(ours, theirs)) {
      side.start();
      var _ = side.measure("fill", KEYS, 0, certificates);
    }
    for (int minute = 0; minute < effort.choose(5, 1); minute++) {
      var _ = run(RATES.getLast(), effort.choose(60, 1));
    }
    for (int round = 0; round < effort.choose(3, 1); round++) {
      for (int rate : RATES) {
        pairs.add(run(rate, effort.choose(20, 1)));
      }
    }
    RatioTable table = Side.newTable();
    for (int rate : RATES) {
      String load = rate == 0 ? "idle" : rate + " updates a second";
      row(table, load + ", CPU % of a core", rate, EverydayLoad::percent);
      row(table, "… of that JIT compilers, %", rate, one -> one.usage().compilerPercent());
      row(table, "… wake-ups a second", rate, EverydayLoad::wakeUps);
      if (rate > 0) {
        row(table, "… P50, ms", rate, one -> one.field("p50"));
      }
    }
    return table.markdown();
  }

  private Pair run(int rate, int seconds) throws IOException, InterruptedException {
    String[] flags = {certificates, "-rate=" + rate};
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<LoadResult> baseline =
          thread.submit(() -> theirs.measure("paced", KEYS, seconds, flags));
      return new Pair(rate, ours.measure("paced", KEYS, seconds, flags), baseline.get());
    } catch (ExecutionException e) {
      throw new IllegalStateException("the baseline has failed", e);
    }
  }

  private static double percent(LoadResult result) {
    return 100 * result.usage().cpuSeconds() / result.field("seconds");
  }

  private static double wakeUps(LoadResult result) {
    return result.usage().counted().wakeUps() / result.field("seconds");
  }

  private void row(RatioTable table, String what, int rate, ToDoubleFunction<LoadResult> figure) {
    List<Pair> rounds = pairs.stream().filter(pair -> pair.rate == rate).toList();
    table.row(
        what,
        Rounds.of(rounds, pair -> figure.applyAsDouble(pair.ours)),
        Rounds.of(rounds, pair -> figure.applyAsDouble(pair.theirs)),
        rounds.stream().mapToLong(pair -> pair.ours.failed()).sum());
  }
}
