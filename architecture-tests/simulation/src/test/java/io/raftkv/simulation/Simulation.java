package io.raftkv.simulation;

import io.raftkv.domain.key.Value;
import io.raftkv.domain.snapshot.MergedState;
import io.raftkv.simulation.clients.Workload;
import io.raftkv.simulation.cluster.ClusterRules;
import io.raftkv.simulation.cluster.ContinuousBackup;
import io.raftkv.simulation.cluster.FaultInjector;
import io.raftkv.simulation.cluster.Settings;
import io.raftkv.simulation.cluster.ShardStepObserver;
import io.raftkv.simulation.cluster.SimulatedCluster;
import io.raftkv.simulation.cluster.StandbySite;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.model.Judge;
import io.raftkv.simulation.model.PrefixRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One run: a cluster under load and faults, then without faults until everything has settled. */
final class Simulation {
  private static final Duration WITH_FAULTS = Duration.ofSeconds(60);
  private static final Duration AFTER_RESTORE = Duration.ofSeconds(15);

  /** The time in which requests, intents, leases and times to live must end after the load. */
  private static final Duration LINGERING_MAX = Duration.ofSeconds(40);

  /** The time for moves. A split whose group never forms is given up after a minute. */
  private static final Duration SETTLING_MAX = Duration.ofSeconds(150);

  private final long seed;
  private final Simulator simulator;
  private final SimulatedProcess clients;
  private final Settings settings;
  private final @Nullable Value backup;
  private @Nullable Value lastBackup;

  /**
   * The end of a run.
   *
   * @param trace makes the text of all that happened, with a checksum of the order of events
   */
  record Result(Duration simulated, Map<RareEvent, Long> counts, Supplier<String> trace) {}

  private Simulation(long seed, Simulator simulator, Settings settings, @Nullable Value backup) {
    this.seed = seed;
    this.simulator = simulator;
    this.clients = new SimulatedProcess(simulator, "clients", 1);
    this.settings = settings;
    this.backup = backup;
  }

  /**
   * Runs a seed. Some seeds then restore their last backup into a second cluster, and run that too.
   *
   * @throws AssertionError with a shortened trace, if a rule is broken
   */
  static List<Result> run(long seed) {
    return run(seed, _ -> {});
  }

  /** Runs a seed, and passes each cluster's simulator to the observer before it begins. */
  static List<Result> run(long seed, Consumer<Simulator> observer) {
    Simulator simulator = new Simulator(seed);
    observer.accept(simulator);
    Simulation first = new Simulation(seed, simulator, Settings.draw(simulator.random()), null);
    Result result = first.run();
    if (first.lastBackup == null
        || !simulator.random().chance(first.settings.hasShards() ? 0.2 : 0.8)) {
      return List.of(result);
    }
    Simulator successor = simulator.successor();
    observer.accept(successor);
    return List.of(result, new Simulation(seed, successor, first.settings, first.lastBackup).run());
  }

  private Result run() {
    CompletableFuture<?> end = new CompletableFuture<>();
    clients.start(
        () -> {
          play();
          end.complete(null);
        });
    Throwable failure = simulator.runUntil(end);
    Supplier<String> trace =
        () -> simulator.trace().whole() + "digest " + simulator.digest() + "\n";
    if (failure != null) {
      throw new AssertionError(report(failure, trace.get()), failure);
    }
    return new Result(Duration.ofNanos(simulator.nanos()), simulator.counts(), trace);
  }

  private String report(Throwable failure, String wholeTrace) {
    Path file = Path.of("target", "simulation-" + seed + ".log").toAbsolutePath();
    try {
      Files.createDirectories(file.getParent());
      Files.writeString(file, wholeTrace);
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
    String message = String.valueOf(failure.getMessage());
    return "seed %d%s fails at %.6f s: %s%n%s%n%sThe whole trace is in %s"
        .formatted(
            seed,
            backup == null ? "" : " after a restore",
            simulator.nanos() / 1e9,
            message,
            settings,
            simulator.trace().shortenedFor(message),
            file);
  }

  private void play() {
    Judge judge = new Judge(simulator, settings.clockErrorMillis());
    ShardStepObserver observer = new ShardStepObserver(simulator, judge.logs());
    SimulatedCluster cluster = new SimulatedCluster(simulator, settings, observer);
    FaultInjector faults = new FaultInjector(cluster);
    observer.aim(faults);
    ClusterRules rules = new ClusterRules(cluster);
    Workload workload =
        new Workload(clients, settings, cluster, judge, backup == null ? 0 : 1_000_000);

    PrefixRules prefixes =
        new PrefixRules(simulator, judge.timeline(), settings.clockErrorMillis());
    ContinuousBackup continuous = new ContinuousBackup(cluster, prefixes);
    cluster.start(backup);
    if (backup != null) {
      workload.checkRestoredFrom(backup);
    }
    simulator.every(Duration.ofMillis(500), rules::checkMemory);
    simulator.every(Duration.ofMillis(500), rules::checkLearners);
    simulator.every(Duration.ofMillis(20), rules::checkMemoryIfSuspect);
    workload.start();
    faults.start();

    Optional<StandbySite> standby =
        simulator.random().chance(0.6)
            ? Optional.of(new StandbySite(cluster, prefixes, continuous))
            : Optional.empty();
    standby.ifPresent(site -> site.start(clients));
    clients.sleep(backup == null ? WITH_FAULTS : AFTER_RESTORE);
    faults.stop();
    continuous.stopFaults();
    standby.ifPresent(StandbySite::stopFaults);
    clients.sleep(Duration.ofSeconds(3));
    workload.stop();

    awaitEnd(SETTLING_MAX, () -> rules.unsettled().or(judge.logs()::unfinished));
    // A backup gives a long time to live to a lease that had ended while it was taken.
    awaitEnd(
        LINGERING_MAX.plusMillis(backup == null ? 0 : MergedState.UNKNOWN_LEASE_MILLIS),
        rules::lingering);
    awaitEnd(SETTLING_MAX, rules::unfinishedOnDisks);
    workload.checkService();
    awaitEnd(LINGERING_MAX, workload::missing);
    awaitEnd(SETTLING_MAX, () -> standby.flatMap(StandbySite::missing).or(continuous::missing));
    judge.finish();
    lastBackup = workload.lastBackup();
  }

  private void awaitEnd(Duration timeout, Supplier<Optional<String>> unfinished) {
    long sinceNanos = simulator.nanos();
    for (Optional<String> left = unfinished.get(); left.isPresent(); left = unfinished.get()) {
      String what = left.get();
      simulator.check(!simulator.hasPassed(timeout, sinceNanos), () -> "without faults, " + what);
      clients.sleep(Duration.ofMillis(250));
    }
  }

  /** Prints the whole trace of a seed. */
  static void main(String[] arguments) {
    run(Long.parseLong(arguments[0])).forEach(result -> System.out.print(result.trace().get()));
  }
}
