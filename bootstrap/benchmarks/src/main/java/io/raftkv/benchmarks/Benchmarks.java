package io.raftkv.benchmarks;

import io.raftkv.benchmarks.cluster.Launcher;
import io.raftkv.benchmarks.cluster.OneKey;
import io.raftkv.benchmarks.cluster.OneKeyOverGrpc;
import io.raftkv.benchmarks.cluster.ShardCost;
import io.raftkv.benchmarks.controlplane.CheckPerf;
import io.raftkv.benchmarks.controlplane.ClaimedRates;
import io.raftkv.benchmarks.controlplane.ControlPlaneComparison;
import io.raftkv.benchmarks.controlplane.EverydayLoad;
import io.raftkv.benchmarks.controlplane.KubernetesComparison;
import io.raftkv.benchmarks.controlplane.LargeRestart;
import io.raftkv.benchmarks.controlplane.Overload;
import io.raftkv.benchmarks.controlplane.PutCost;
import io.raftkv.benchmarks.interfaces.InterfaceComparison;
import io.raftkv.benchmarks.micro.Microbenchmarks;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.Machine;
import io.raftkv.benchmarks.zookeeper.CuratorComparison;
import io.raftkv.benchmarks.zookeeper.ZooKeeperComparison;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;

/** Prints one section of the report; {@code bootstrap/benchmarks/run.sh} joins the sections. */
public final class Benchmarks {
  private Benchmarks() {}

  /**
   * Runs one benchmark, whose arguments are the section's name and the {@link Effort}. With the
   * argument {@code launcher}, runs the {@link Launcher} until the input ends.
   */
  public static void main(String[] arguments) throws Exception {
    Runtime.getRuntime().addShutdownHook(new Thread(Benchmarks::killChildren, "kill-children"));
    if (arguments[0].equals("launcher")) {
      Launcher launcher = new Launcher();
      for (String request = IO.readln(); request != null; request = IO.readln()) {
        System.out.println(launcher.execute(request));
      }
      return;
    }

    Effort effort = Effort.valueOf(arguments[1].toUpperCase(Locale.ROOT));
    System.out.println(
        switch (arguments[0]) {
          case "machine" -> Machine.section();
          case "jmh" -> Microbenchmarks.section(effort);
          case "one-node" -> OneKey.oneNode(effort);
          case "cluster" -> OneKey.overHttp(effort);
          case "kubernetes" -> KubernetesComparison.section(effort);
          case "control-plane" -> ControlPlaneComparison.section(effort);
          case "everyday" -> EverydayLoad.section(effort);
          case "put-cpu" -> PutCost.section(effort);
          case "claims" -> ClaimedRates.section(effort);
          case "one-key" -> OneKeyOverGrpc.section(effort);
          case "shards" -> ShardCost.section(effort);
          case "check-perf" -> CheckPerf.section();
          case "overload" -> Overload.section(effort);
          case "zookeeper" -> ZooKeeperComparison.section(effort);
          case "curator" -> CuratorComparison.section(effort);
          case "interfaces" -> InterfaceComparison.section(effort);
          case "restart" -> LargeRestart.section(effort);

          default -> throw new IllegalArgumentException("no section " + arguments[0]);
        });
  }

  /** Kills the servers and load generators that remain when the benchmark ends. */
  private static void killChildren() {
    // The main thread still runs, and may start a node again when it sees the node end.
    while (ProcessHandle.current().children().findAny().isPresent()) {
      ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
      LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
    }
  }
}
