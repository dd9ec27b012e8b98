package io.raftkv.benchmarks.cluster;

import io.raftkv.benchmarks.cluster.ManyShards.Idle;
import io.raftkv.benchmarks.cluster.ShardedServers.Load;
import io.raftkv.benchmarks.cluster.ShardedServers.Result;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.RatioTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The cost of shards, under load and idle. The baseline is RaftKV itself. */
public final class ShardCost {
  private static final int SLICES = 12;
  private static final int CONNECTIONS_OF_SLICE = 16;

  /** The measurements with one number of shards. */
  private record Step(int shards, Result puts, Result gets) {}

  private ShardCost() {}

  /** Measures, and returns the section of the report. */
  public static String section(Effort effort) throws InterruptedException {
    RatioTable table = new RatioTable("baseline");
    List<Step> steps = table.attempt("puts", List.of(), () -> grow(effort));
    if (!steps.isEmpty()) {
      Result many = steps.getLast().puts();
      Result none = steps.getFirst().puts();
      table.row(
          "put with " + steps.getLast().shards() + " shards against none, CPU µs",
          many.cpuMicros(),
          none.cpuMicros());
      table.row("… requests/s", many.perSecond(), none.perSecond());
      table.row("… commands per entry", many.commandsPerEntry(), none.commandsPerEntry());
      many.cost().addTo(table, none.cost());
      Step half = steps.get(1);
      table.row(
          "put with " + half.shards() + " shards, CPU µs",
          half.puts().cpuMicros(),
          none.cpuMicros());
      table.row(
          "get with " + SLICES + " shards, CPU µs",
          steps.getLast().gets().cpuMicros(),
          steps.getFirst().gets().cpuMicros());
    }
    List<Idle> idle = table.attempt("idle shards", List.of(), () -> ManyShards.measure(effort));
    if (!idle.isEmpty()) {
      Idle many = idle.getLast();
      Idle none = idle.getFirst();
      table.row(
          many.shards() + " idle shards against none, threads of a node",
          (double) many.threads(),
          (double) none.threads());
      table.row("… CPU, % of a core", 100 * many.cores(), 100 * none.cores());
    }
    return "### The cost of shards\n\n" + table.markdown();
  }

  /** Starts a cluster, and measures it with 0, 6 and 12 shards. */
  private static List<Step> grow(Effort effort) throws IOException, InterruptedException {
    try (ShardedServers cluster = new ShardedServers()) {
      cluster.start(SLICES);
      Step none = measure(cluster, 0, effort);
      for (int slice = 0; slice < SLICES; slice += 2) {
        cluster.split(slice, slice + 2);
      }
      Step half = measure(cluster, SLICES / 2, effort);
      for (int slice = 1; slice < SLICES; slice += 2) {
        cluster.split(slice, slice + 1);
      }
      return List.of(none, half, measure(cluster, SLICES, effort));
    }
  }

  private static List<Load> loadsAtLeaders(ShardedServers cluster)
      throws IOException, InterruptedException {
    cluster.awaitRest();
    Map<Integer, List<Integer>> led = new TreeMap<>();
    for (int slice = 0; slice < SLICES; slice++) {
      led.computeIfAbsent(cluster.leaderOf(slice), _ -> new ArrayList<>()).add(slice);
    }
    List<Load> loads = new ArrayList<>();
    led.forEach(
        (node, slices) -> loads.add(new Load(node, slices, CONNECTIONS_OF_SLICE * slices.size())));
    return loads;
  }

  private static Step measure(ShardedServers cluster, int shards, Effort effort)
      throws IOException, InterruptedException {
    List<Load> loads = loadsAtLeaders(cluster);
    var _ = cluster.run("GET", loads, 1);
    var _ = cluster.run("PUT", loads, effort.choose(3, 1));
    Result puts = cluster.run("PUT", loads, effort.choose(4, 2));
    Result gets = cluster.run("GET", loads, effort.choose(2, 1));
    return new Step(shards, puts, gets);
  }
}
