package io.raftkv.benchmarks.controlplane;

import io.raftkv.benchmarks.cluster.EtcdServers;
import io.raftkv.benchmarks.cluster.RaftServers;
import io.raftkv.benchmarks.cluster.Servers;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.Figure;
import io.raftkv.benchmarks.report.Goal;
import io.raftkv.benchmarks.report.GoalTable;
import io.raftkv.benchmarks.report.Table;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Compares three nodes of each store under the loads of a control plane, one after the other. */
public final class ControlPlaneComparison {
  /** The loads, in the order in which they run. */
  private enum Load {
    FILL("fill", 0, true),
    WARM_UP("update", 60, true),
    UPDATE("update", 10, true),
    PACED("paced", 15, true),
    GET("get", 8, false),
    FANOUT("fanout", 8, true),
    RENEW("renew", 8, false),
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
    static final Size MISSING = new Size(Double.NaN, Double.NaN, Double.NaN);

    static Size of(Servers servers) throws IOException, InterruptedException {
      return new Size(
          servers.residentBytes() / 1e6 / Servers.NODES,
          servers.peakResidentBytes() / 1e6,
          (double) servers.mean("jvm_classes_loaded_classes"));
    }
  }

  /** The results of one store. */
  private record Run(Map<Load, LoadResult> results, Size empty, Size loaded) {
    static final Run MISSING = new Run(Map.of(), Size.MISSING, Size.MISSING);

    LoadResult of(Load load) {
      return results.getOrDefault(load, LoadResult.MISSING);
    }
  }

  private final Run ours;
  private final Run theirs;
  private final GoalTable goals;

  private ControlPlaneComparison(Run ours, Run theirs, GoalTable goals) {
    this.ours = ours;
    this.theirs = theirs;
    this.goals = goals;
  }

  /** Runs the benchmark and returns its section of the report. */
  public static String section(Effort effort) throws IOException, InterruptedException {
    try (WorkFolder work = WorkFolder.create("control-plane")) {
      Path folder = work.path().toAbsolutePath();
      GoalTable goals = new GoalTable();
      Servers raftKv = RaftServers.withEtcdApi(folder.resolve("raftkv"), Servers.NODES);
      Run ours = goals.attempt("RaftKV", Run.MISSING, () -> run(raftKv, goals, effort));
      Servers etcd = new EtcdServers(folder.resolve("etcd"), Servers.NODES);
      Run theirs = goals.attempt("etcd", Run.MISSING, () -> run(etcd, goals, effort));
      ControlPlaneComparison comparison = new ControlPlaneComparison(ours, theirs, goals);
      return "### The loads of a control plane\n\n"
          + comparison.summary()
          + "\n"
          + comparison.details();
    }
  }

  private static Run run(Servers servers, GoalTable goals, Effort effort)
      throws IOException, InterruptedException {
    Map<Load, LoadResult> results = new EnumMap<>(Load.class);
    try (servers) {
      servers.startCold();
      Size empty = Size.of(servers);

      for (Load load : Load.values()) {
        int seconds = effort.choose(load.seconds, 1);
        LoadResult result =
            goals.attempt(
                label(load),
                LoadResult.MISSING,
                () -> LoadResult.measure(servers, load.argument, keys(effort), seconds));
        results.put(load, result);
        Files.writeString(servers.folder().resolve(label(load) + ".log"), result.json());
        // The pause keeps the work that a load leaves behind out of the next load's figures.
        Thread.sleep(effort.choose(1_500, 100));
      }
      Run run =
          new Run(results, empty, goals.attempt("memory", Size.MISSING, () -> Size.of(servers)));
      servers.kill();
      return run;
    } finally {
      WorkFolder.keepLogs(servers.folder(), "control-plane-" + servers.folder().getFileName());
    }
  }

  private static int keys(Effort effort) {
    return effort.choose(100_000, 5_000);
  }

  private static String label(Load load) {
    return load == Load.WARM_UP ? "warm-up" : load.argument;
  }

  private String summary() {
    Goal half = Goal.ratioAtMost(0.5);
    row(
        "fill from a cold start, s",
        Load.FILL,
        result -> result.field("seconds"),
        Goal.ratioAtMost(2));
    row("update with a watch, CPU µs", Load.UPDATE, LoadResult::cpuMicros, Goal.ratioAtMost(0.45));
    rate(Load.UPDATE);
    goals.row("… commands per entry", ours.of(Load.UPDATE).usage().commandsPerEntry());
    ours.of(Load.UPDATE).cost().addTo(goals, theirs.of(Load.UPDATE).cost());
    row(
        "1,000 updates a second, P50, ms",
        Load.PACED,
        result -> result.field("p50"),
        Goal.ratioAtMost(0.6));
    row("… P99.9, ms", Load.PACED, result -> result.field("p999"), half);
    row("get, CPU µs", Load.GET, LoadResult::cpuMicros, half);
    ours.of(Load.GET).cost().addTo(goals, theirs.of(Load.GET).cost());
    row(
        "an event to 1,000 watches, CPU µs",
        Load.FANOUT,
        LoadResult::cpuMicros,
        Goal.ratioAtMost(0.6));
    goals.row(
        "renewal of a lease, CPU µs",
        ours.of(Load.RENEW).cpuMicros(),
        theirs.of(Load.RENEW).cpuMicros());
    rate(Load.RENEW);
    row("list, pages/s", Load.LIST, LoadResult::perSecond, Goal.ratioAtLeast(15));
    row("count, requests/s", Load.COUNT, LoadResult::perSecond, Goal.ratioAtLeast(95));
    goals.row(
        "resident memory of an empty node, MB",
        ours.empty().megabytes(),
        theirs.empty().megabytes(),
        Goal.atMost(180));
    goals.row(
        "… after all loads, MB",
        ours.loaded().megabytes(),
        theirs.loaded().megabytes(),
        Goal.atMost(400));
    goals.row(
        "… the highest peak of any node, MB",
        ours.loaded().peakMegabytes(),
        theirs.loaded().peakMegabytes(),
        Goal.atMost(512));
    goals.row("classes loaded by an empty node", ours.empty().classes());
    goals.row("… after all loads", ours.loaded().classes());
    return goals.markdown();
  }

  private void row(String what, Load load, ToDoubleFunction<LoadResult> figure, Goal goal) {
    goals.row(
        what,
        figure.applyAsDouble(ours.of(load)),
        figure.applyAsDouble(theirs.of(load)),
        goal.withoutFailures(ours.of(load).failed()));
  }

  private void rate(Load load) {
    goals.row("… requests/s", ours.of(load).perSecond(), theirs.of(load).perSecond());
  }

  private String details() {
    Table table =
        new Table(
            "load",
            "RaftKV, requests/s",
            "etcd, requests/s",
            "RaftKV, CPU µs each",
            "etcd, CPU µs each",
            "RaftKV, JIT % of CPU",
            "RaftKV, commands per entry",
            "RaftKV, failed",
            "etcd, failed");
    for (Load load : Load.values()) {
      LoadResult a = ours.of(load);
      LoadResult b = theirs.of(load);
      table.row(
          label(load),
          Figure.of(a.perSecond()),
          Figure.of(b.perSecond()),
          Figure.of(a.cpuMicros()),
          Figure.of(b.cpuMicros()),
          Figure.of(a.usage().compilerPercent()),
          load.writes ? Figure.of(a.usage().commandsPerEntry()) : Figure.NONE,
          Figure.of(a.failed()),
          Figure.of(b.failed()));
    }
    return table.markdown();
  }

  /** Measures gRPC-Java alone, and returns its section of the report. */
  public static String bareGrpc(Effort effort) throws IOException, InterruptedException {
    Table table = new Table("load", "requests/s", "CPU µs each");
    try (BareGrpcServer server = new BareGrpcServer()) {
      for (Load load : EnumSet.range(Load.UPDATE, Load.COUNT)) {
        int seconds = effort.choose(load.seconds, 1);
        var _ = LoadResult.measure(server, load.argument, keys(effort), seconds); // warms up
        LoadResult bare = LoadResult.measure(server, load.argument, keys(effort), seconds);
        if (bare.failed() > 0) {
          throw new IllegalStateException("requests to the bare server failed: " + bare.json());
        }
        table.row(label(load), Figure.of(bare.perSecond()), Figure.of(bare.cpuMicros()));
      }
    }
    return "### Bare gRPC\n\n" + table.markdown();
  }
}
