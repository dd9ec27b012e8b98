package io.raftkv.benchmarks.cluster;

import io.raftkv.benchmarks.cluster.ShardedServers.Load;
import io.raftkv.benchmarks.cluster.ShardedServers.Result;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.Figure;
import io.raftkv.benchmarks.report.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The costs of forwarding and of transactions over shards, on five nodes. */
public final class ShardCosts {
  private static final int NODES = 5;
  private static final int SLICES = 8;
  private static final int CONNECTIONS = 32;

  private record Side(String name, String kind, int node, List<Integer> slices) {
    Result run(ShardedServers cluster, int connections, int seconds)
        throws IOException, InterruptedException {
      return cluster.run(kind, List.of(new Load(node, slices, connections)), seconds);
    }
  }

  /** The middle rounds of one kind of request, with one client and with many. */
  private record Cost(String name, Result one, Result many) {}

  private ShardCosts() {}

  /** Measures, and returns the section of the report. */
  public static String section(Effort effort) throws IOException, InterruptedException {
    try (ShardedServers cluster = new ShardedServers(NODES)) {
      return "### Forwarding and transactions, five nodes\n\n" + markdown(measure(cluster, effort));
    }
  }

  /** Starts the cluster with two shards, and measures each kind of request. */
  private static List<Cost> measure(ShardedServers cluster, Effort effort)
      throws IOException, InterruptedException {
    cluster.start(SLICES);
    cluster.split(0, 1);
    cluster.split(1, 2);
    cluster.awaitRest();
    int leader = cluster.leaderOf(0);
    int remote = cluster.otherNode(0, false);
    List<Side> sides =
        List.of(
            new Side("put at the leader", "PUT", leader, List.of(0)),
            new Side("put at a follower", "PUT", cluster.otherNode(0, true), List.of(0)),
            new Side("put, forwarded", "PUT", remote, List.of(0)),
            new Side("get at the leader", "GET", leader, List.of(0)),
            new Side("get, forwarded", "GET", remote, List.of(0)),
            new Side("transaction in one shard", "TXN", leader, List.of(0)),
            new Side("transaction over two shards", "TXN", leader, List.of(0, 1)));
    for (Side side : sides) {
      var _ = side.run(cluster, CONNECTIONS, effort.choose(2, 1));
    }
    Map<Side, List<Result>> ofMany = new HashMap<>();
    Map<Side, List<Result>> ofOne = new HashMap<>();
    for (int round = effort.choose(3, 1); round > 0; round--) {
      for (Side side : sides) {
        ofMany.computeIfAbsent(side, _ -> new ArrayList<>()).add(side.run(cluster, CONNECTIONS, 1));
        ofOne.computeIfAbsent(side, _ -> new ArrayList<>()).add(side.run(cluster, 1, 1));
      }
    }
    List<Cost> costs = new ArrayList<>();
    for (Side side : sides) {
      Result many = middle(ofMany.getOrDefault(side, List.of()));
      Result one = middle(ofOne.getOrDefault(side, List.of()));
      costs.add(new Cost(side.name(), one, many));
    }
    return costs;
  }

  private static String markdown(List<Cost> costs) {
    Table table =
        new Table(
            "request",
            "one client: p50, µs",
            "p99, µs",
            CONNECTIONS + " clients: requests/s",
            "CPU a request, µs",
            "commands per entry");
    for (Cost cost : costs) {
      table.row(
          cost.name(),
          Figure.of(cost.one().p50Micros()),
          Figure.of(cost.one().p99Micros()),
          Figure.of(cost.many().perSecond()),
          Figure.of(cost.many().cpuMicros()),
          Figure.of(cost.many().commandsPerEntry()));
    }
    return table.markdown();
  }

  private static Result middle(List<Result> rounds) {
    return rounds.stream()
        .sorted(Comparator.comparingDouble(Result::perSecond))
        .toList()
        .get(rounds.size() / 2);
  }
}
