package io.raftkv.benchmarks.cluster;

import io.raftkv.benchmarks.cluster.ManyShards.Idle;
import io.raftkv.benchmarks.cluster.ShardGrowth.Step;
import io.raftkv.benchmarks.cluster.ShardedServers.Result;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.Goal;
import io.raftkv.benchmarks.report.GoalTable;
import java.io.IOException;
import java.util.List;

/** The figures of the shard benchmarks that have goals. The baseline is RaftKV itself. */
public final class ShardGoals {
  private ShardGoals() {}

  /** Measures, and returns the section of the report. */
  public static String section(Effort effort) throws InterruptedException {
    GoalTable table = new GoalTable("baseline");
    List<Step> steps = table.attempt("puts", List.of(), () -> grow(Servers.NODES, effort));
    if (!steps.isEmpty()) {
      Result many = steps.getLast().puts();
      Result none = steps.getFirst().puts();
      table.row(
          "put with " + steps.getLast().shards() + " shards against none, CPU µs",
          many.cpuMicros(),
          none.cpuMicros(),
          Goal.ratioAtMost(2.3));
      table.row("… requests/s", many.perSecond(), none.perSecond());
      table.row("… commands per entry", many.commandsPerEntry(), none.commandsPerEntry());
      many.cost().addTo(table, none.cost());
      table.row(
          "get, CPU µs", steps.getLast().gets().cpuMicros(), steps.getFirst().gets().cpuMicros());
    }
    List<Idle> idle = table.attempt("idle shards", List.of(), () -> ManyShards.measure(effort));
    if (!idle.isEmpty()) {
      Idle many = idle.getLast();
      Idle none = idle.getFirst();
      table.row(
          many.shards() + " idle shards against none, threads of a node",
          (double) many.threads(),
          (double) none.threads(),
          Goal.atMost(150));
      table.row("… CPU, % of a core", 100 * many.cores(), 100 * none.cores(), Goal.atMost(8));
    }
    return "### The cost of shards\n\n" + table.markdown();
  }

  /**
   * Returns the section that compares six nodes with three. The busiest node would limit a cluster
   * of separate machines.
   */
  public static String sixNodes(Effort effort) throws IOException, InterruptedException {
    GoalTable table = new GoalTable("three nodes");
    Step sharded = grow(Servers.NODES, effort).getLast();
    table.row(
        "put with " + sharded.shards() + " shards, CPU µs of the busiest node",
        grow(2 * Servers.NODES, effort).getLast().puts().busiestNodeMicros(),
        sharded.puts().busiestNodeMicros(),
        Goal.ratioAtMost(0.75));
    Result onThree = ShardGrowth.balanced(Servers.NODES, effort);
    Result onSix = ShardGrowth.balanced(2 * Servers.NODES, effort);
    table.row(
        "… with balanced leaders",
        onSix.busiestNodeMicros(),
        onThree.busiestNodeMicros(),
        Goal.ratioAtMost(0.75));
    table.row("… CPU µs of all nodes", onSix.cpuMicros(), onThree.cpuMicros());
    table.row("… commands per entry", onSix.commandsPerEntry(), onThree.commandsPerEntry());
    return "### Shards on six nodes\n\n" + table.markdown();
  }

  private static List<Step> grow(int nodes, Effort effort)
      throws IOException, InterruptedException {
    try (ShardedServers cluster = new ShardedServers(nodes)) {
      return ShardGrowth.grow(cluster, effort);
    }
  }
}
