package io.raftkv.system.chaos;

import io.raftkv.history.Call;
import io.raftkv.history.HistoryRecorder;
import io.raftkv.history.LeaderTenure;
import io.raftkv.history.LeaderTenure.Served;
import io.raftkv.history.LeaseHistory;
import io.raftkv.history.LockHistory.Guarded;
import io.raftkv.history.Operation;
import io.raftkv.history.Reply;
import io.raftkv.system.chaos.ChaosLocker.ChaosLock;
import io.raftkv.system.chaos.WatchedChanges.ReceivedChange;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.NodeResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/** The clients of a chaos run that use leases and locks, with checks of what they learned. */
final class ChaosLeases {
  private static final int LEASEHOLDERS = 4;
  private static final int LOCKERS = 4;

  /**
   * The time by which a lease may outlive its time to live under one leader. The leader counts less
   * time than passes if it gets little processor time.
   */
  private static final Duration GRACE = Duration.ofSeconds(3);

  /** The longest time between acknowledged writes during which the leader's clock did not stop. */
  private static final Duration SILENCE = Duration.ofMillis(500);

  private static final int VIOLATIONS_MAX = 10;

  private final List<ClusterNode> nodes;
  private final List<ChaosLeaseholder> leaseholders = new ArrayList<>();
  private final List<ChaosLocker> lockers = new ArrayList<>();
  private final List<ChaosLock> locks = List.of(new ChaosLock("lock0"), new ChaosLock("lock1"));
  private final List<Future<?>> running = new ArrayList<>();
  private Duration lastEnd = Duration.ZERO; // counted from when all nodes were ready again
  private String summary = "";

  ChaosLeases(
      List<ClusterNode> nodes,
      long seed,
      HistoryRecorder clock,
      ChaosTally tally,
      SplittableRandom random) {
    this.nodes = List.copyOf(nodes);
    for (int i = 0; i < LEASEHOLDERS; i++) {
      leaseholders.add(
          new ChaosLeaseholder(
              "l" + Long.toHexString(seed) + "-" + i,
              new ChaosCaller(nodes, clock, tally, random.split()),
              random.split()));
    }
    for (int i = 0; i < LOCKERS; i++) {
      ChaosCaller caller = new ChaosCaller(nodes, clock, tally, random.split());
      lockers.add(new ChaosLocker(caller, locks, random.split()));
    }
  }

  /**
   * Starts the clients.
   *
   * @param goOn returns whether the clients may create leases
   * @param watching returns whether the clients may wait for the end of their last lease
   */
  void start(ExecutorService threads, BooleanSupplier goOn, BooleanSupplier watching) {
    for (ChaosLeaseholder holder : leaseholders) {
      running.add(threads.submit(() -> holder.runWhile(goOn, watching)));
    }
    for (ChaosLocker locker : lockers) {
      running.add(threads.submit(() -> locker.runWhile(goOn)));
    }
  }

  /**
   * Waits until all leases have ended. No client may create leases, and all nodes must be ready.
   */
  void awaitEnd() {
    long begun = System.nanoTime();
    Await.until(
        ClusterProcesses.AGREEMENT,
        "the end of all leases",
        () -> running.stream().allMatch(Future::isDone) && areAllGone());
    lastEnd = Duration.ofNanos(System.nanoTime() - begun);
    running.forEach(ChaosRun::join);
  }

  private boolean areAllGone() throws IOException {
    for (ClusterNode node : nodes) {
      NodeResponse leases = node.client().get("/leases");
      if (leases.status() != 200 || !leases.json().objects("leases").isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /** Returns the contradictions between the responses. All clients must have ended. */
  List<String> violations(List<Operation<Call, Reply>> history, WatchedChanges watched) {
    NavigableMap<Long, List<ReceivedChange>> changes = watched.copy();
    List<LeaderTenure> tenures = tenures(history, changes);
    List<LeaseHistory> leases =
        leaseholders.stream().flatMap(holder -> holder.histories().stream()).toList();
    List<String> violations = new ArrayList<>();
    leases.forEach(lease -> violations.addAll(lease.violations(tenures, GRACE)));
    for (ChaosLock lock : locks) {
      changes.forEach(
          (revision, received) ->
              received.stream()
                  .filter(change -> change.key().equals(lock.resource()))
                  .map(change -> new Guarded(Long.parseLong(change.value()), revision))
                  .forEach(lock.history()::add)); // also the writes whose responses were lost
      violations.addAll(lock.history().violations());
    }
    Duration overdue =
        leases.stream().map(l -> l.overdue(tenures)).max(Duration::compareTo).orElse(Duration.ZERO);
    summary =
        ("%d leases, overdue by at most %d ms, the last gone %d ms after the faults; "
                + "%d holders of locks with %d writes")
            .formatted(
                leases.size(),
                overdue.toMillis(),
                lastEnd.toMillis(),
                locks.stream().mapToLong(lock -> lock.history().holders()).sum(),
                locks.stream().mapToLong(lock -> lock.history().writes()).sum());
    return violations.subList(0, Math.min(violations.size(), VIOLATIONS_MAX));
  }

  /** Returns the times for which acknowledged writes prove that one leader served clients. */
  private static List<LeaderTenure> tenures(
      List<Operation<Call, Reply>> history, NavigableMap<Long, List<ReceivedChange>> changes) {
    List<Served> served = new ArrayList<>();
    for (Operation<Call, Reply> operation : history) {
      if (operation.result() instanceof Reply.Written(_, long revision)
          && changes.containsKey(revision)
          && operation.returnedNanos() - operation.invokedNanos() < SILENCE.toNanos()) {
        served.add(new Served(operation.returnedNanos(), changes.get(revision).getFirst().term()));
      }
    }
    return LeaderTenure.of(served, SILENCE);
  }

  /** Returns what the clients did, once their histories were checked. */
  @Override
  public String toString() {
    return summary;
  }
}
