package io.raftkv.benchmarks.cluster;

import io.raftkv.benchmarks.cluster.ShardedServers.Load;
import io.raftkv.benchmarks.cluster.ShardedServers.Result;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.Figure;
import io.raftkv.benchmarks.report.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The cost of the same keys and the same load as nodes and shards are added. */
public final class ShardGrowth {
  private static final int SLICES = 12;
  private static final int CONNECTIONS_OF_SLICE = 16;
  private static final int REPLICAS = 3;

  private ShardGrowth() {}

  /** Measures, and returns the section of the report. */
  public static String section(Effort effort) throws IOException, InterruptedException {
    Table table =
        new Table(
            "nodes",
            "shards",
            "puts/s",
            "CPU a put, µs",
            "gets/s",
            "CPU a get, µs",
            "keys of a node, MB",
            "memory of a node, MB");
    String model = "";
    for (int nodes : effort.choose(List.of(3, 5, 7), List.of(5))) {
      try (ShardedServers cluster = new ShardedServers(nodes)) {
        cluster.start(SLICES);
        var _ = measure(cluster, nodes, 0, effort, table);
        for (int slice = 0; slice < SLICES; slice += 2) {
          cluster.split(slice, slice + 2);
        }
        var _ = measure(cluster, nodes, SLICES / 2, effort, table);
        for (int slice = 1; slice < SLICES; slice += 2) {
          cluster.split(slice, slice + 1);
        }
        Result puts = measure(cluster, nodes, SLICES, effort, table);
        model = model(nodes, puts, cluster.idleCores(Duration.ofSeconds(2)));
      }
    }
    return "### As nodes and shards are added\n\n"
        + table.markdown()
        + "\n### Larger clusters: a model, not a measurement\n\n"
        + model;
  }

  private static Result measure(
      ShardedServers cluster, int nodes, int shards, Effort effort, Table table)
      throws IOException, InterruptedException {
    cluster.awaitRest();
    Map<Integer, List<Integer>> led = new TreeMap<>();
    for (int slice = 0; slice < SLICES; slice++) {
      led.computeIfAbsent(cluster.leaderOf(slice), _ -> new ArrayList<>()).add(slice);
    }
    List<Load> loads = new ArrayList<>();
    led.forEach(
        (node, slices) -> loads.add(new Load(node, slices, CONNECTIONS_OF_SLICE * slices.size())));
    var _ = cluster.run("GET", loads, 1);
    var _ = cluster.run("PUT", loads, effort.choose(3, 1));
    Result puts = cluster.run("PUT", loads, effort.choose(4, 2));
    Result gets = cluster.run("GET", loads, effort.choose(2, 1));
    table.row(
        Figure.of(nodes),
        Figure.of(shards),
        Figure.of(puts.perSecond()),
        Figure.of(puts.cpuMicros()),
        Figure.of(gets.perSecond()),
        Figure.of(gets.cpuMicros()),
        Figure.megabytes(cluster.mean("kvstore_storage_memory_bytes")),
        Figure.megabytes(cluster.residentBytes()));
    return puts;
  }

  /** Extends the last measurement to more nodes. docs/benchmarks.md states the assumptions. */
  private static String model(int measured, Result puts, double idleCores) {
    Table table = new Table("nodes of two cores each", "shards", "puts/s", "keys of a node, %");
    for (int nodes : List.of(measured, 15, 31)) {
      double cores = nodes * (2 - idleCores * (nodes - 1) / (measured - 1));
      table.row(
          Figure.of(nodes),
          Figure.of(SLICES * nodes / measured),
          Figure.of(cores * 1e6 / puts.cpuMicros()),
          Figure.of(100.0 * REPLICAS / nodes));
    }
    return "From %s µs a put, and %s%% of a core for an idle node of %d.\n\n%s"
        .formatted(
            Figure.of(puts.cpuMicros()), Figure.of(100 * idleCores), measured, table.markdown());
  }
}
