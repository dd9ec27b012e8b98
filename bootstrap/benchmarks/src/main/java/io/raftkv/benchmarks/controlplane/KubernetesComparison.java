package io.raftkv.benchmarks.controlplane;

import io.raftkv.benchmarks.cluster.Certificates;
import io.raftkv.benchmarks.cluster.EtcdServers;
import io.raftkv.benchmarks.cluster.Program;
import io.raftkv.benchmarks.cluster.RaftServers;
import io.raftkv.benchmarks.cluster.Servers;
import io.raftkv.benchmarks.controlplane.KubernetesScenario.Impact;
import io.raftkv.benchmarks.controlplane.KubernetesScenario.Mark;
import io.raftkv.benchmarks.controlplane.KubernetesScenario.Result;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.Figure;
import io.raftkv.benchmarks.report.Goal;
import io.raftkv.benchmarks.report.GoalTable;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Compares three nodes of each store in the {@link KubernetesScenario}, one after the other. */
public final class KubernetesComparison {
  /**
   * The goal for a killed leader. etcd elects a leader in about 1.1 s, but writes that it forwarded
   * to the dead leader wait for a timeout of 7 s. This timeout must not ease the goal.
   */
  private static final Goal FAILOVER = Goal.ratioAtMost(1).and(Goal.atMost(1.1));

  private final GoalTable table = new GoalTable();

  private KubernetesComparison() {}

  /** Runs the benchmark and returns its section of the report. */
  public static String section(Effort effort) throws IOException, InterruptedException {
    String version = Program.output(List.of("kube-apiserver", "--version")).strip();
    try (WorkFolder work = WorkFolder.create("kubernetes")) {
      Path folder = work.path().toAbsolutePath();
      Certificates certificates = Certificates.create(folder.resolve("certs"));
      KubernetesComparison comparison = new KubernetesComparison();
      Servers raftKv = RaftServers.withTls(folder.resolve("raftkv"), Servers.NODES, certificates);
      Result ours =
          comparison.table.attempt(
              "RaftKV",
              Result.missing(),
              () -> KubernetesScenario.run(raftKv, certificates, effort));
      Servers etcd = new EtcdServers(folder.resolve("etcd"), Servers.NODES, certificates);
      Result theirs =
          comparison.table.attempt(
              "etcd", Result.missing(), () -> KubernetesScenario.run(etcd, certificates, effort));
      return "### Under Kubernetes\n\n"
          + version
          + ", with mutual TLS.\n\n"
          + comparison.markdown(ours, theirs, effort);
    }
  }

  private String markdown(Result ours, Result theirs, Effort effort) {
    String pods = Figure.of(KubernetesScenario.pods(effort));
    String updates = KubernetesScenario.largeUpdates(effort) + " updates of 900 KB";
    cpu("until the nodes serve", ours.serving(), theirs.serving(), Goal.NONE);
    cpu("until " + pods + " pods are created", ours.podsCreated(), theirs.podsCreated(), Goal.NONE);
    cpu("in all, with restarts and " + updates, ours.end(), theirs.end(), Goal.ratioAtMost(3));
    table.row("CPU in the warm stretch, s", ours.warm().cpuSeconds(), theirs.warm().cpuSeconds());
    table.row("… JIT compilers, %", ours.warm().compilerPercent());
    table.row("… commands per entry", ours.warm().commandsPerEntry());
    table.row(
        "slowest request before the restarts, s",
        ours.withoutFaults().slowestSeconds(),
        theirs.withoutFaults().slowestSeconds());
    table.row(
        "… failed attempts", ours.withoutFaults().failures(), theirs.withoutFaults().failures());
    requests("when the leader is killed", ours.leaderKilled(), theirs.leaderKilled(), FAILOVER);
    requests("in a rolling restart", ours.rollingRestart(), theirs.rollingRestart(), Goal.NONE);
    requests(
        "after `kill -9` of all nodes", ours.allKilled(), theirs.allKilled(), Goal.atMost(8.45));
    table.row(
        "… caches listed anew",
        ours.allKilled().cacheLists(),
        theirs.allKilled().cacheLists(),
        Goal.atMost(0));
    table.row("caches listed anew in the earlier steps", earlierLists(ours), earlierLists(theirs));
    return table.markdown();
  }

  private static double earlierLists(Result result) {
    return result.withoutFaults().cacheLists()
        + result.leaderKilled().cacheLists()
        + result.rollingRestart().cacheLists();
  }

  private void cpu(String when, Mark ours, Mark theirs, Goal goal) {
    table.row("CPU " + when + ", s", ours.cpuSeconds(), theirs.cpuSeconds(), goal);
    table.row("… elapsed time, s", ours.seconds(), theirs.seconds());
  }

  private void requests(String when, Impact ours, Impact theirs, Goal goal) {
    table.row(
        "slowest request " + when + ", s", ours.slowestSeconds(), theirs.slowestSeconds(), goal);
    table.row("… failed attempts", ours.failures(), theirs.failures());
  }
}
