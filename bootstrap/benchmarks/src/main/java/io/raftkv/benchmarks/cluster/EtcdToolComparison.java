package io.raftkv.benchmarks.cluster;

import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.Figure;
import io.raftkv.benchmarks.report.Table;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares three nodes of RaftKV with three of etcd over etcd's API. {@link EtcdTool} puts the same
 * load on both, in turns.
 */
public final class EtcdToolComparison {
  /** The number of connections, and of clients that share them. */
  private record Shape(int connections, int clients) {
    @Override
    public String toString() {
      return connections + ", " + clients;
    }
  }

  private static final Shape USUAL = new Shape(8, 64);
  private static final Shape LONE = new Shape(1, 1);
  private static final int QUICK_DIVISOR = 10;

  private final Effort effort;
  private final Table figures =
      new Table(SideBySide.columns("load, connections, clients", "RaftKV, commands per entry"));

  private EtcdToolComparison(Effort effort) {
    this.effort = effort;
  }

  /** Runs the benchmark and returns its section of the report. */
  public static String section(Effort effort) throws IOException, InterruptedException {
    Path distribution = Path.of(System.getProperty("raftkv.bench.dist")).toAbsolutePath();
    EtcdToolComparison comparison = new EtcdToolComparison(effort);
    int nodes = ClusterComparison.NODES;
    try (WorkFolder work = WorkFolder.create("etcd-tool")) {
      Path folder = work.path().toAbsolutePath();
      try (Servers ours = RaftServers.withEtcdApi(distribution, folder.resolve("raftkv"), nodes);
          Servers theirs = new EtcdServers(folder.resolve("etcd"), nodes)) {
        comparison.compare(ours, theirs);
      }
    }
    return comparison.markdown();
  }

  private void compare(Servers ours, Servers theirs) throws IOException, InterruptedException {
    ours.start();
    theirs.start();
    for (ToolLoad load : ToolLoad.values()) {
      for (int round = 0; round < effort.choose(load == ToolLoad.PUT ? 8 : 2, 1); round++) {
        var _ = sample(ours, load, USUAL);
      }
      var _ = sample(theirs, load, USUAL);
    }
    for (ToolLoad load : ToolLoad.values()) {
      for (Shape shape : shapes(load)) {
        List<Sample> a = new ArrayList<>();
        List<Sample> b = new ArrayList<>();
        for (int round = 0; round < effort.choose(3, 1); round++) {
          a.add(sample(ours, load, shape));
          b.add(sample(theirs, load, shape));
        }
        figures.row(
            SideBySide.cells(
                load.label() + ", " + shape,
                Sample.median(a),
                Sample.median(b),
                load.writes() ? Figure.of(Sample.median(a).commandsPerEntry()) : Figure.NONE));
      }
    }
  }

  /** Returns the shapes to measure. A lone client shows the latency of one write or read. */
  private List<Shape> shapes(ToolLoad load) {
    boolean alsoAlone = load == ToolLoad.PUT || load == ToolLoad.RANGE;
    return alsoAlone ? effort.choose(List.of(LONE, USUAL), List.of(USUAL)) : List.of(USUAL);
  }

  private Sample sample(Servers servers, ToolLoad load, Shape shape)
      throws IOException, InterruptedException {
    // A lone client takes several times as long for each request.
    int share = shape.clients() == 1 ? QUICK_DIVISOR : 1;
    int requests = load.requests() / share / effort.choose(1, QUICK_DIVISOR);
    return Sample.take(
        servers, () -> EtcdTool.run(servers, load, shape.connections(), shape.clients(), requests));
  }

  private String markdown() {
    return "### etcd's own benchmark program\n\nThree nodes of each. Medians of "
        + effort.choose("three rounds", "one round")
        + ", the two in turns, warm.\n\n"
        + figures.markdown();
  }
}
