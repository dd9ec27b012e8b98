package io.raftkv.benchmarks;

import io.raftkv.benchmarks.cluster.ClusterComparison;
import io.raftkv.benchmarks.cluster.EncryptionCost;
import io.raftkv.benchmarks.cluster.EtcdToolComparison;
import io.raftkv.benchmarks.cluster.GrpcComparison;
import io.raftkv.benchmarks.cluster.ManyShards;
import io.raftkv.benchmarks.cluster.OneKeyGoals;
import io.raftkv.benchmarks.cluster.ShardCosts;
import io.raftkv.benchmarks.cluster.ShardGoals;
import io.raftkv.benchmarks.cluster.ShardGrowth;
import io.raftkv.benchmarks.cluster.WatcherCost;
import io.raftkv.benchmarks.commit.GroupCommitScaling;
import io.raftkv.benchmarks.controlplane.ControlPlaneComparison;
import io.raftkv.benchmarks.controlplane.KubernetesComparison;
import io.raftkv.benchmarks.micro.Microbenchmarks;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.Machine;
import io.raftkv.benchmarks.size.DataSize;
import io.raftkv.benchmarks.snapshot.SnapshotLatency;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;

/** Prints one section of the report; {@code bootstrap/benchmarks/run.sh} joins the sections. */
public final class Benchmarks {
  private Benchmarks() {}

  /** Runs one benchmark. The arguments are the section's name and the {@link Effort}. */
  public static void main(String[] arguments) throws Exception {
    Effort effort = Effort.valueOf(arguments[1].toUpperCase(Locale.ROOT));
    Runtime.getRuntime().addShutdownHook(new Thread(Benchmarks::killChildren, "kill-children"));
    System.out.println(
        switch (arguments[0]) {
          case "machine" -> Machine.section();
          case "jmh" -> Microbenchmarks.section(effort);
          case "commit" -> GroupCommitScaling.section(effort);
          case "snapshots" -> SnapshotLatency.section(effort);
          case "size" -> DataSize.section(effort);
          case "grpc" -> GrpcComparison.section(effort);
          case "etcd" -> EtcdToolComparison.section(effort);
          case "encryption" -> EncryptionCost.section(effort);
          case "watchers" -> WatcherCost.section(effort);
          case "cluster" -> ClusterComparison.section(effort);
          case "shards-growth" -> ShardGrowth.section(effort);
          case "shards-costs" -> ShardCosts.section(effort);
          case "shards-many" -> ManyShards.section(effort);
          case "kubernetes" -> KubernetesComparison.section(effort);
          case "control-plane" -> ControlPlaneComparison.section(effort);
          case "one-key" -> OneKeyGoals.section(effort);
          case "shards-goals" -> ShardGoals.section(effort);
          default -> throw new IllegalArgumentException("no section " + arguments[0]);
        });
  }

  /** Kills the servers and load generators that remain when a signal ends the benchmark. */
  private static void killChildren() {
    // The main thread still runs, and may start a node again when it sees the node end.
    while (ProcessHandle.current().children().findAny().isPresent()) {
      ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
      LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
    }
  }
}
