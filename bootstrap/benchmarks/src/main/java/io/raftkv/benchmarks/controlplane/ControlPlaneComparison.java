package io.raftkv.benchmarks.controlplane;

import io.raftkv.benchmarks.cluster.Servers;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.Figure;
import io.raftkv.benchmarks.report.RatioTable;
import io.raftkv.benchmarks.report.Rounds;
import io.raftkv.benchmarks.report.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Compares three nodes of each store under the loads of a control plane, in alternating rounds. */
public final class ControlPlaneComparison {
  private static final int ROUNDS = 3;

  /** The loads, in the order in which they run. */
  private enum Load {
    FILL("fill", 0, true),
    WARM_UP("update", 60, true),
    UPDATE("update", 10, true),
    PACED("paced", 100, true),
    GET("get", 8, false),
    FANOUT("fanout", 8, true),
    DELAY("delay", 4, true),
    RENEW("renew", 4, false),
    LIST("list", 4, false),
    COUNT("count", 4, false);

    private final String argument;
    private final int seconds; // 0 if the load ends by itself
    private final boolean writes;

    Load(String argument, int seconds, boolean writes) {
      this.argument = argument;
      this.seconds = seconds;
      this.writes = writes;
    }
  }

  /** The mean memory and classes of a store's nodes, and the highest peak of any node. */
  private record Size(double megabytes, double peakMegabytes, double classes) {
    static Size of(Servers servers) throws IOException, InterruptedException {
      return new Size(
          servers.residentBytes() / 1e6 / Servers.NODES,
          servers.peakResidentBytes() / 1e6,
          (double) servers.mean("jvm_classes_loaded_classes"));
    }
  }

  /** The results of one store, round by round. */
  private static final class Results {
    private final Map<Load, List<LoadResult>> loads = new EnumMap<>(Load.class);
    private final List<Size> empty = new ArrayList<>();
    private final List<Size> loaded = new ArrayList<>();

    List<LoadResult> of(Load load) {
      return loads.computeIfAbsent(load, _ -> new ArrayList<>());
    }

    long failed(Load load) {
      return of(load).stream().mapToLong(LoadResult::failed).sum();
    }

    String median(Load load, ToDoubleFunction<LoadResult> figure) {
      return Figure.of(Rounds.of(of(load), figure).median());
    }
  }

  private final Results ours = new Results();
  private final Results theirs = new Results();
  private final RatioTable table = Side.newTable();
  private final Effort effort;

  private ControlPlaneComparison(Effort effort) {
    this.effort = effort;
  }

  /**
   * Runs the benchmark and returns its section of the report. The system property {@code
   * raftkv.bench.cases} may name the loads to run after the warm-up.
   */
  public static String section(Effort effort) throws IOException, InterruptedException {
    ControlPlaneComparison comparison = new ControlPlaneComparison(effort);
    comparison.run();
    return "### The loads of a control plane\n\n"
        + comparison.summary()
        + "\n"
        + comparison.details();
  }

  /** Each round of the fill needs new clusters. The last ones get the other loads. */
  private void run() throws IOException, InterruptedException {
    List<Load> loads = chosenLoads();
    for (int round = effort.choose(ROUNDS, 1); round > 0; round--) {
      try (Side baseline = Side.baseline("control-plane", null);
          Side own = Side.ours("control-plane", null)) {
        // The baseline comes first, because the compilers of new nodes would work during its turn.
        fill(baseline, theirs);
        fill(own, ours);
        for (Load load : round == 1 ? loads : List.<Load>of()) {
          inTurns(load, own, baseline, load == loads.getLast());
        }
      }
    }
  }

  private static List<Load> chosenLoads() {
    List<Load> all = List.copyOf(EnumSet.range(Load.WARM_UP, Load.COUNT));
    List<String> names = List.of(System.getProperty("raftkv.bench.cases", "").strip().split(" +"));
    if (names.getFirst().isEmpty()) {
      return all;
    }
    if (!all.stream().map(ControlPlaneComparison::label).toList().containsAll(names)) {
      throw new IllegalArgumentException("CASES names an unknown load: " + names);
    }
    return all.stream()
        .filter(load -> load == Load.WARM_UP || names.contains(label(load)))
        .toList();
  }

  private void fill(Side side, Results results) throws IOException, InterruptedException {
    side.start();
    results.empty.add(Size.of(side.servers()));
    measure(Load.FILL, side, results, false);
  }

  private void inTurns(Load load, Side own, Side baseline, boolean notesSize)
      throws InterruptedException {
    for (int round = load == Load.WARM_UP ? 1 : effort.choose(ROUNDS, 1); round > 0; round--) {
      measure(load, own, ours, notesSize);
      measure(load, baseline, theirs, notesSize);
    }
  }

  private void measure(Load load, Side side, Results results, boolean notesSize)
      throws InterruptedException {
    RatioTable.Measurement<LoadResult> round =
        () -> {
          LoadResult result =
              side.measure(load.argument, keys(effort), effort.choose(load.seconds, 1));
          // The pause keeps the work that a load leaves behind out of the next load's figures.
          Thread.sleep(effort.choose(1_500, 100));
          if (notesSize) {
            results.loaded.add(Size.of(side.servers()));
          }
          return result;
        };
    results.of(load).add(table.attempt(label(load), LoadResult.MISSING, round));
  }

  private static int keys(Effort effort) {
    return effort.choose(100_000, 5_000);
  }

  private static String label(Load load) {
    return load == Load.WARM_UP ? "warm-up" : load.argument;
  }

  private String summary() {
    row("fill from a cold start, s", Load.FILL, field("seconds"));
    row("update with a watch, CPU µs", Load.UPDATE, LoadResult::cpuMicros);
    row("… requests/s", Load.UPDATE, LoadResult::perSecond);
    costs(Load.UPDATE);
    row("1,000 updates a second, CPU µs", Load.PACED, LoadResult::cpuMicros);
    row("… P50, ms", Load.PACED, field("p50"));
    row("… P99.9, ms", Load.PACED, field("p999"));
    row("get, CPU µs", Load.GET, LoadResult::cpuMicros);
    costs(Load.GET);
    row("an event to 1,000 watches, CPU µs", Load.FANOUT, LoadResult::cpuMicros);
    row("… its delay at 50 writes a second, P99, ms", Load.DELAY, field("p99"));
    row("renewal of a lease, CPU µs", Load.RENEW, LoadResult::cpuMicros);
    row("list, pages/s", Load.LIST, LoadResult::perSecond);
    row("count, requests/s", Load.COUNT, LoadResult::perSecond);
    size("resident memory of an empty node, MB", one -> one.empty, Size::megabytes);
    size("… after all loads, MB", one -> one.loaded, Size::megabytes);
    size("… the highest peak of any node, MB", one -> one.loaded, Size::peakMegabytes);
    table.row("classes loaded by an empty node", Rounds.of(ours.empty, Size::classes).median());
    return table.markdown();
  }

  private static ToDoubleFunction<LoadResult> field(String name) {
    return result -> result.field(name);
  }

  private void row(String what, Load load, ToDoubleFunction<LoadResult> figure) {
    if (!ours.of(load).isEmpty()) {
      table.row(
          what,
          Rounds.of(ours.of(load), figure),
          Rounds.of(theirs.of(load), figure),
          ours.failed(load));
    }
  }

  private void costs(Load load) {
    row("… wake-ups each", load, result -> result.cost().wakeUps());
    row("… KB allocated each", load, result -> result.cost().allocatedKilobytes());
  }

  private void size(
      String what, Function<Results, List<Size>> when, ToDoubleFunction<Size> figure) {
    table.row(what, Rounds.of(when.apply(ours), figure), Rounds.of(when.apply(theirs), figure));
  }

  private String details() {
    Table table =
        new Table(
            "load",
            "RaftKV, requests/s",
            "baseline, requests/s",
            "RaftKV, CPU µs each",
            "baseline, CPU µs each",
            "RaftKV, JIT % of CPU",
            "RaftKV, commands per entry",
            "RaftKV, failed",
            "baseline, failed");
    for (Load load : Stream.of(Load.values()).filter(one -> !ours.of(one).isEmpty()).toList()) {
      table.row(
          label(load),
          ours.median(load, LoadResult::perSecond),
          theirs.median(load, LoadResult::perSecond),
          ours.median(load, LoadResult::cpuMicros),
          theirs.median(load, LoadResult::cpuMicros),
          ours.median(load, result -> result.usage().compilerPercent()),
          load.writes
              ? ours.median(load, result -> result.usage().commandsPerEntry())
              : Figure.NONE,
          Figure.of(ours.failed(load)),
          Figure.of(theirs.failed(load)));
    }
    return table.markdown();
  }
}
