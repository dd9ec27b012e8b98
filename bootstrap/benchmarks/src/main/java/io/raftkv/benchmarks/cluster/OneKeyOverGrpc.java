package io.raftkv.benchmarks.cluster;

import io.raftkv.benchmarks.cluster.SideBySide.Medians;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.Figure;
import io.raftkv.benchmarks.report.RatioTable;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/** The loads of {@link OneKey} over gRPC on three nodes, after a shorter warm-up. */
public final class OneKeyOverGrpc {
  private final RatioTable table = new RatioTable();
  private final Servers ours;
  private final Servers theirs;
  private final Effort effort;

  private OneKeyOverGrpc(Servers ours, Servers theirs, Effort effort) {
    this.ours = ours;
    this.theirs = theirs;
    this.effort = effort;
  }

  /** Runs the benchmark and returns its section of the report. */
  public static String section(Effort effort) throws IOException, InterruptedException {
    try (WorkFolder work = WorkFolder.create("one-key");
        Servers ours = new RaftServers(work.path().resolve("raftkv"), Servers.NODES);
        Servers theirs = new EtcdServers(work.path().resolve("etcd"), Servers.NODES)) {
      String markdown = new OneKeyOverGrpc(ours, theirs, effort).measure();
      ours.kill();
      theirs.kill();
      return "### One key over gRPC\n\n" + markdown;
    }
  }

  private String measure() throws IOException, InterruptedException {
    // etcd comes first, because the compilers of new RaftKV nodes would work during its turn.
    theirs.start();
    double baseline = rate(theirs, Operation.PUT_LEADER, 10);
    ours.start();
    table.row(
        "put, the first 10 s of a new cluster, requests/s",
        rate(ours, Operation.PUT_LEADER, 10),
        baseline);
    var _ = rate(ours, Operation.PUT_LEADER, 35);
    double usual = Figure.median(followerRates(theirs, 3));
    table.row(
        "put, first at a follower, the worst round, requests/s",
        Arrays.stream(followerRates(ours, 5)).min().orElseThrow(),
        usual);
    for (Operation get : List.of(Operation.GET_LEADER, Operation.GET_FOLLOWER)) {
      var _ = rate(ours, get, 10);
      var _ = rate(theirs, get, 1);
    }
    compare(Operation.PUT_LEADER, Shape.USUAL);
    compare(Operation.PUT_FOLLOWER, Shape.USUAL);
    compare(Operation.PUT_LEADER, Shape.LONE);
    compare(Operation.GET_LEADER, Shape.USUAL);
    compare(Operation.GET_FOLLOWER, Shape.USUAL);
    return table.markdown();
  }

  private double[] followerRates(Servers servers, int rounds) throws InterruptedException {
    double[] rates = new double[rounds];
    for (int round = 0; round < rounds; round++) {
      rates[round] = rate(servers, Operation.PUT_FOLLOWER, 3);
    }
    return rates;
  }

  private double rate(Servers servers, Operation operation, int seconds)
      throws InterruptedException {
    Sample.Load load = Shape.USUAL.load(operation, effort.choose(seconds, 1));
    return table.attempt(
        operation.label(), Double.NaN, () -> Sample.take(servers, load).perSecond());
  }

  private void compare(Operation operation, Shape shape) throws InterruptedException {
    String what = operation.label() + ", " + shape + ", requests/s";
    Sample.Load round = shape.load(operation, effort.choose(3, 2));
    Medians medians =
        table.attempt(
            what,
            new Medians(Sample.MISSING, Sample.MISSING),
            () -> new SideBySide(ours, theirs).inTurns(effort.choose(3, 1), round));
    Sample a = medians.ours();
    Sample b = medians.theirs();

    table.row(what, a.perSecond(), b.perSecond());
    table.row("… CPU each, µs", a.serverCpuMicros(), b.serverCpuMicros());
    if (operation.kind() == Operation.Kind.PUT) {
      table.row("… commands per entry", a.commandsPerEntry());
    }
    if (shape.equals(Shape.LONE)) {
      a.cost().addTo(table, b.cost());
    }
  }
}
