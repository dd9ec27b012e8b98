package io.raftkv.benchmarks.cluster;

import io.raftkv.benchmarks.report.Effort;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The cost of idle shards on three nodes, each of which has a replica of every shard. */
final class ManyShards {
  private static final int AT_ONCE = 25;

  /** The mean cost of a node with this number of idle shards. */
  record Idle(int shards, long threads, double cores) {}

  private ManyShards() {}

  /** Measures a new cluster with more and more shards. */
  static List<Idle> measure(Effort effort) throws IOException, InterruptedException {
    List<Idle> steps = new ArrayList<>();
    try (ShardedServers cluster = new ShardedServers()) {
      cluster.start(0);
      int made = 0;
      for (int shards : effort.choose(List.of(0, 50, 200), List.of(0, AT_ONCE))) {
        while (made < shards) {
          cluster.split(made, made + 1);
          if (++made % AT_ONCE == 0) {
            cluster.awaitRest();
          }
        }
        for (int slice = 0; slice < shards; slice++) {
          cluster.put(slice); // each shard must work
        }
        var _ = cluster.idleCores(Duration.ofSeconds(2));
        double idle = cluster.idleCores(Duration.ofSeconds(effort.choose(4, 1)));
        steps.add(new Idle(shards, cluster.threads(), idle));
      }
    }
    return steps;
  }
}
