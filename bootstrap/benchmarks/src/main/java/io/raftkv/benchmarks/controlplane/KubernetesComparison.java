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
import io.raftkv.benchmarks.report.RatioTable;
import io.raftkv.benchmarks.report.Rounds;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Compares three nodes of each store in the {@link KubernetesScenario}, in alternating rounds. */
public final class KubernetesComparison {

  private final RatioTable table = new RatioTable();

  private final List<Result> ours = new ArrayList<>();
  private final List<Result> theirs = new ArrayList<>();

  private KubernetesComparison() {}

  /** Runs the benchmark and returns its section of the report. */
  public static String section(Effort effort) throws IOException, InterruptedException {
    String version = Program.output(List.of("kube-apiserver", "--version")).strip();
    KubernetesComparison comparison = new KubernetesComparison();
    for (int round = 0; round < effort.rounds(); round++) {
      comparison.runRound(effort);
    }
    return "### Under Kubernetes\n\n%s, with mutual TLS.\n\n%s"
        .formatted(version, comparison.markdown(effort));
  }

  private void runRound(Effort effort) throws IOException, InterruptedException {
    try (WorkFolder work = WorkFolder.create("kubernetes")) {
      Path folder = work.path().toAbsolutePath();
      Certificates tls = Certificates.create(folder.resolve("certs"));
      Servers raftKv = RaftServers.withTls(folder.resolve("raftkv"), Servers.NODES, tls);
      ours.add(
          table.attempt(
              "RaftKV", Result.missing(), () -> KubernetesScenario.run(raftKv, tls, effort)));
      Servers etcd = new EtcdServers(folder.resolve("etcd"), Servers.NODES, tls);
      theirs.add(
          table.attempt("etcd", Result.missing(), () -> KubernetesScenario.run(etcd, tls, effort)));
    }
  }

  private String markdown(Effort effort) {
    String pods = Figure.of(KubernetesScenario.pods(effort));
    String updates = KubernetesScenario.largeUpdates(effort) + " updates of 900 KB";
    cpu("until the nodes serve", Result::serving);
    cpu("until " + pods + " pods are created", Result::podsCreated);
    cpu("in all, with restarts and " + updates, Result::end);
    row("CPU in the warm stretch, s", one -> one.warm().cpuSeconds());
    row("… JIT compilers, %", one -> one.warm().compilerPercent());
    requests("before the restarts", Result::withoutFaults);
    requests("when the leader is killed", Result::leaderKilled);
    requests("in a rolling restart", Result::rollingRestart);
    requests("after `kill -9` of all nodes", Result::allKilled);
    row("… caches listed anew", one -> one.allKilled().cacheLists());
    row("caches listed anew in the earlier steps", KubernetesComparison::earlierLists);
    return table.markdown();
  }

  private static double earlierLists(Result result) {
    return result.withoutFaults().cacheLists()
        + result.leaderKilled().cacheLists()
        + result.rollingRestart().cacheLists();
  }

  private void cpu(String when, Function<Result, Mark> mark) {
    row("CPU " + when + ", s", one -> mark.apply(one).cpuSeconds());
    row("… elapsed time, s", one -> mark.apply(one).seconds());
  }

  private void requests(String when, Function<Result, Impact> impact) {
    row("slowest request " + when + ", s", one -> impact.apply(one).slowestSeconds());
    row("… failed attempts", one -> impact.apply(one).failures());
  }

  private void row(String what, ToDoubleFunction<Result> figure) {
    table.row(what, Rounds.of(ours, figure), Rounds.of(theirs, figure));
  }
}
