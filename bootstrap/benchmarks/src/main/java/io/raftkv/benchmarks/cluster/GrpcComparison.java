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
 * Compares the gRPC interfaces of RaftKV and etcd: first one node of each, then three. The same
 * generator puts the same load on both, in turns.
 */
public final class GrpcComparison {
  /** The number of connections, and of requests in flight on each connection. */
  record Shape(int connections, int streams) {
    @Override
    public String toString() {
      return connections + " × " + streams;
    }
  }

  /** The medians of both stores under one load. */
  record Medians(Sample ours, Sample theirs) {}

  /** The shape for which the report has aims. */
  static final Shape USUAL = new Shape(8, 8);

  private static final List<Shape> FULL_SHAPES =
      List.of(
          new Shape(1, 1),
          new Shape(1, 8),
          USUAL,
          new Shape(64, 1),
          new Shape(16, 16),
          new Shape(32, 32));

  private final Effort effort;
  private final Path distribution;
  private final Path folder;
  private final Table figures =
      new Table(
          SideBySide.columns(
              "nodes, operation, connections × requests under way on each",
              "RaftKV, puts an entry",
              "h2load, share of a core"));
  private final Table aims = new Table("aim, " + USUAL, "measured", "met");

  private GrpcComparison(Effort effort, Path distribution, Path folder) {
    this.effort = effort;
    this.distribution = distribution;
    this.folder = folder;
  }

  /** Runs the benchmark and returns its section of the report. */
  public static String section(Effort effort) throws IOException, InterruptedException {
    Path distribution = Path.of(System.getProperty("raftkv.bench.dist")).toAbsolutePath();
    try (WorkFolder work = WorkFolder.create("grpc")) {
      GrpcComparison comparison =
          new GrpcComparison(effort, distribution, work.path().toAbsolutePath());
      comparison.compare(1, List.of(Operation.PUT_LEADER, Operation.GET_LEADER));
      comparison.compare(ClusterComparison.NODES, List.of(Operation.values()));
      return comparison.markdown();
    }
  }

  private void compare(int nodes, List<Operation> operations)
      throws IOException, InterruptedException {
    try (Servers ours = new RaftServers(distribution, folder.resolve("raftkv-" + nodes), nodes);
        Servers theirs = new EtcdServers(folder.resolve("etcd-" + nodes), nodes)) {
      ours.start();
      theirs.start();
      for (Operation operation : operations) {
        int warmSeconds = operation == Operation.PUT_LEADER ? 60 : 20;
        var _ = sample(ours, operation, USUAL, effort.choose(warmSeconds, 4));
        var _ = sample(theirs, operation, USUAL, effort.choose(5, 1));
      }
      for (Operation operation : operations) {
        for (Shape shape : effort.choose(FULL_SHAPES, List.of(USUAL))) {
          Medians medians = inTurns(ours, theirs, operation, shape, effort);
          row(nodes, operation, shape, medians.ours(), medians.theirs());
        }
      }
    }
  }

  /** Measures both stores in alternating rounds. */
  static Medians inTurns(
      Servers ours, Servers theirs, Operation operation, Shape shape, Effort effort)
      throws IOException, InterruptedException {
    List<Sample> a = new ArrayList<>();
    List<Sample> b = new ArrayList<>();
    for (int round = 0; round < effort.choose(3, 1); round++) {
      a.add(sample(ours, operation, shape, effort.choose(3, 2)));
      b.add(sample(theirs, operation, shape, effort.choose(3, 2)));
    }
    return new Medians(Sample.median(a), Sample.median(b));
  }

  static Sample sample(Servers servers, Operation operation, Shape shape, int seconds)
      throws IOException, InterruptedException {
    int node = servers.nodeFor(operation);
    return Sample.take(
        servers,
        () ->
            servers.grpcLoad(
                operation.kind(), node, shape.connections(), shape.streams(), seconds));
  }

  private void row(int nodes, Operation operation, Shape shape, Sample ours, Sample theirs) {
    String label =
        nodes == 1 ? "1 node, " + operation.kind().label() : nodes + " nodes, " + operation.label();
    boolean entries = nodes > 1 && operation.kind() == Operation.Kind.PUT;
    figures.row(
        SideBySide.cells(
            label + ", " + shape,
            ours,
            theirs,
            entries ? Figure.of(ours.commandsPerEntry()) : Figure.NONE,
            Figure.of(ours.generatorCores()) + " and " + Figure.of(theirs.generatorCores())));
    if (shape.equals(USUAL)) {
      aims.row(
          label + ": more than " + operation.aim() + " times etcd's requests/s",
          Figure.times(ours.perSecond(), theirs.perSecond()),
          Figure.met(ours.perSecond() / theirs.perSecond() > operation.aim()));
    }
  }

  private String markdown() {
    return "### gRPC beside etcd's\n\nMedians of "
        + effort.choose("three rounds of 3 s", "one round of 2 s")
        + ", the two in turns, warm; h2load with one thread for both.\n\n"
        + figures.markdown()
        + "\n"
        + aims.markdown();
  }
}
