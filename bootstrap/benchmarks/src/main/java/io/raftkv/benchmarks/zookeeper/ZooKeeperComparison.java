package io.raftkv.benchmarks.zookeeper;

import io.raftkv.benchmarks.cluster.Processes;
import io.raftkv.benchmarks.cluster.RaftServers;
import io.raftkv.benchmarks.cluster.Servers;
import io.raftkv.benchmarks.cluster.ZooKeeperServers;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.RatioTable;
import io.raftkv.benchmarks.report.Rounds;
import io.raftkv.benchmarks.store.WorkFolder;
import io.raftkv.benchmarks.zookeeper.Clients.Round;
import io.raftkv.client.RaftKvClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Runs both clusters at the same time, and measures them in turns. */
public final class ZooKeeperComparison {
  /** The time between a start and the reading of the nodes' memory. */
  private static final Duration SETTLING = Duration.ofSeconds(3);

  private final Effort effort;
  private final RaftServers ours;
  private final ZooKeeperServers theirs;
  private final RatioTable table = new RatioTable("ZooKeeper");

  private record Start(double seconds, double megabytes) {}

  /** The results of both stores in all rounds. */
  private record Results<T>(List<T> ours, List<T> theirs) {}

  private ZooKeeperComparison(Effort effort, RaftServers ours, ZooKeeperServers theirs) {
    this.effort = effort;
    this.ours = ours;
    this.theirs = theirs;
  }

  /** Runs the benchmark and returns its section of the report. */
  public static String section(Effort effort) throws IOException, InterruptedException {
    try (WorkFolder work = WorkFolder.create("zookeeper");
        var ours = new RaftServers(work.path().resolve("raftkv"), Servers.NODES);
        var theirs = new ZooKeeperServers(work.path().resolve("zookeeper"), Servers.NODES)) {
      return "### ZooKeeper\n\n" + new ZooKeeperComparison(effort, ours, theirs).measure();
    }
  }

  private String measure() throws IOException, InterruptedException {
    var _ = theirs.timeStart();
    ours.environment(Map.of("KVSTORE_SMALL", "yes"));
    var _ = ours.timeStart();
    Results<Start> small = inTurns(() -> restart(ours), () -> restart(theirs));
    ours.environment(Map.of());
    Results<Start> empty = inTurns(() -> restart(ours), () -> restart(theirs));
    try (Clients a = new Clients(ours, this::connect);
        Clients b =
            new Clients(theirs, node -> new ZooKeeperNodeClient(theirs.clientAddress(node)))) {
      measureLoads(a, b);
      measureAtLeader(a);
    }
    row("resident memory of a node: empty, MB", empty, Start::megabytes);
    row("… small and empty", small, Start::megabytes);
    table.row("… after the loads", megabytes(ours), megabytes(theirs));
    Results<Start> full = inTurns(() -> restart(ours), () -> restart(theirs));
    row("all serve after `kill -9` of all: empty, s", empty, Start::seconds);
    row("… after the loads", full, Start::seconds);
    return table.markdown();
  }

  private NodeClient connect(int node) {
    return new RaftKvNodeClient(RaftKvClient.connect(ours.grpcUri(node).getAuthority()));
  }

  private void measureLoads(Clients a, Clients b) throws IOException, InterruptedException {
    for (Clients clients : List.of(a, b)) {
      clients.fill();
      for (Load load : Load.values()) {
        var _ = clients.run(load, Duration.ofSeconds(effort.choose(8, 1)));
      }
    }
    Duration time = Duration.ofSeconds(effort.choose(5, 1));
    for (Load load : Load.values()) {
      Results<Round> rounds = inTurns(() -> a.run(load, time), () -> b.run(load, time));
      row(load.title + ", a second", rounds, Round::perSecond);
      row("… CPU of the servers, µs", rounds, Round::serverMicros);
      row("… of that JIT compilers", rounds, Round::compilerMicros);
      row("… CPU of the clients, µs", rounds, Round::clientMicros);
      if (load.underWay == 1) {
        row("… wake-ups of the servers", rounds, Round::wakeUps);
      }
    }
  }

  /** Measures the writes again, with all of ZooKeeper's clients at its leader. */
  private void measureAtLeader(Clients a) throws IOException, InterruptedException {
    String leader = theirs.clientAddress(theirs.leader());
    Duration time = Duration.ofSeconds(effort.choose(5, 1));
    try (Clients b = new Clients(theirs, _ -> new ZooKeeperNodeClient(leader))) {
      for (Load load : List.of(Load.PUTS, Load.LONE_PUTS, Load.LOCKS)) {
        Results<Round> rounds = inTurns(() -> a.run(load, time), () -> b.run(load, time));
        row("ZooKeeper's clients at its leader: " + load.title, rounds, Round::perSecond);
      }
    }
  }

  private static Start restart(Processes servers) throws IOException, InterruptedException {
    servers.crashAll();
    double seconds = servers.timeStart().toNanos() / 1e9;
    Thread.sleep(SETTLING);
    return new Start(seconds, megabytes(servers));
  }

  private static double megabytes(Processes servers) throws IOException {
    return servers.residentBytes() / 1e6 / servers.count();
  }

  private <T> Results<T> inTurns(
      RatioTable.Measurement<T> ofOurs, RatioTable.Measurement<T> ofTheirs)
      throws IOException, InterruptedException {
    Results<T> results = new Results<>(new ArrayList<>(), new ArrayList<>());
    for (int round = 0; round < effort.rounds(); round++) {
      results.ours().add(ofOurs.take());
      results.theirs().add(ofTheirs.take());
    }
    return results;
  }

  private <T> void row(String what, Results<T> results, ToDoubleFunction<T> figure) {
    table.row(what, Rounds.of(results.ours(), figure), Rounds.of(results.theirs(), figure));
  }
}
