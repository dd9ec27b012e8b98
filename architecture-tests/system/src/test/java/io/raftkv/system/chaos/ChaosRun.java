package io.raftkv.system.chaos;

import io.raftkv.history.BankHistory;
import io.raftkv.history.Call;
import io.raftkv.history.HistoryRecorder;
import io.raftkv.history.HistoryText;
import io.raftkv.history.KeyModel;
import io.raftkv.history.LinearizabilityChecker;
import io.raftkv.history.Operation;
import io.raftkv.history.Reply;
import io.raftkv.history.RevisionOrder;
import io.raftkv.history.SearchLimits;
import io.raftkv.history.Verdict;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A run of random faults while clients send requests. Afterwards all faults are undone, every key
 * is read once more, and all responses are checked. The seed repeats the faults and requests of an
 * earlier run, but not their timing.
 */
final class ChaosRun {
  private static final int CLIENTS = 8;
  private static final int TELLERS = 3;
  private static final int WATCHERS = 3;
  private static final Duration OVERTIME_MAX = Duration.ofMinutes(2);
  private static final SearchLimits LIMITS = new SearchLimits(Duration.ofMinutes(5), 3_000_000);
  private static final Path KEPT = Path.of("target", "chaos");

  private final ClusterProcesses cluster;
  private final Set<Fault> faults;
  private final long seed;
  private final HistoryRecorder recorder = new HistoryRecorder();
  private final ChaosKeys keys = new ChaosKeys();
  private final ChaosTally tally = new ChaosTally();
  private final SplittableRandom random;
  private final List<ChaosWatcher> watchers = new ArrayList<>();
  private final ChaosLeases leases;
  private final @Nullable MovingKeys moving;
  private List<String> done = List.of();

  /**
   * Creates a run on nodes that are ready.
   *
   * @param faults the faults that may happen
   */
  ChaosRun(ClusterProcesses cluster, Set<Fault> faults, long seed) {
    this(cluster, faults, seed, false);
  }

  /**
   * Creates a run on nodes that are ready.
   *
   * @param moves whether keys move between shards. Their revisions cannot be compared with those of
   *     other keys then, so there are no watchers and no leases, but transactions over shards
   */
  ChaosRun(ClusterProcesses cluster, Set<Fault> faults, long seed, boolean moves) {
    this.moving = moves ? new MovingKeys(cluster.nodes(), new SplittableRandom(seed)) : null;
    this.cluster = cluster;
    this.faults = faults;
    this.seed = seed;
    this.random = new SplittableRandom(seed);
    this.leases = new ChaosLeases(cluster.nodes(), seed, recorder, tally, random.split());
  }

  /** Causes faults for this time, and then checks the responses. */
  void run(Duration time) throws IOException {
    run(time, 0);
  }

  /**
   * Causes faults for this time, and then checks the responses. Some seeds keep a majority down or
   * starting for most of a short run. So the faults go on until this many requests have been
   * answered, for at most two more minutes.
   */
  void run(Duration time, long responsesMin) throws IOException {
    run(time, responsesMin, ignored -> {});
  }

  /** Something to do to the cluster after the last fault, before the nodes are started again. */
  @FunctionalInterface
  interface Extra {
    void harm(ClusterProcesses cluster) throws IOException;
  }

  /**
   * Causes faults for this time and then {@code extra}, all while clients send requests. Afterwards
   * checks the responses.
   */
  void run(Duration time, Extra extra) throws IOException {
    run(time, 0, extra);
  }

  private void run(Duration time, long responsesMin, Extra extra) throws IOException {
    ChaosBank bank = moving == null ? null : new ChaosBank(cluster.nodes(), tally);
    if (moving != null) {
      moving.prepare();
    }
    long end = System.nanoTime() + time.toNanos();
    Nemesis nemesis = new Nemesis(cluster, faults, random.split());
    AtomicBoolean goOn = new AtomicBoolean(true);
    AtomicBoolean watching = new AtomicBoolean(true);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> watches = new ArrayList<>();
      try {
        for (int i = 0; moving == null && i < WATCHERS; i++) {
          ChaosWatcher watcher = new ChaosWatcher(cluster.nodes(), random.split());
          watchers.add(watcher);
          watches.add(threads.submit(() -> watcher.runWhile(watching::get)));
        }
        if (moving == null) {
          leases.start(threads, goOn::get, watching::get);
        } else {
          watches.add(threads.submit(() -> moving.runWhile(goOn::get, time)));
        }
        for (int i = 0; bank != null && i < TELLERS; i++) {
          SplittableRandom own = random.split();
          watches.add(threads.submit(() -> bank.runWhile(goOn::get, own)));
        }
        harm(threads, nemesis, extra, () -> isOver(end, responsesMin), goOn);
        saveFaults();
        if (moving != null && bank != null) {
          watches.forEach(ChaosRun::join);
          checkShards(moving, bank);
        }
        settle();
        checkHistory(recorder.history());
        if (moving == null) {
          checkWatches(watches);
          checkLeases();
        }
      } finally {
        watching.set(false);
      }
      for (Future<?> watch : watches) {
        join(watch);
      }
    }
  }

  private boolean isOver(long end, long responsesMin) {
    long overtime = System.nanoTime() - end;
    return overtime >= (responses() >= responsesMin ? 0 : OVERTIME_MAX.toNanos());
  }

  private void harm(
      ExecutorService threads,
      Nemesis nemesis,
      Extra extra,
      BooleanSupplier over,
      AtomicBoolean goOn)
      throws IOException {
    try {
      List<Future<?>> clients = new ArrayList<>();
      for (int i = 0; i < CLIENTS; i++) {
        ChaosClient client = client(i);
        clients.add(threads.submit(() -> client.runWhile(goOn::get)));
      }
      BooleanSupplier more =
          () -> !over.getAsBoolean() && clients.stream().noneMatch(Future::isDone);
      try {
        nemesis.runWhile(more);
        extra.harm(cluster);
      } finally {
        done = nemesis.done();
        goOn.set(false);
      }
      for (Future<?> client : clients) {
        join(client);
      }
    } catch (AssertionError | RuntimeException e) {
      throw failure("the run broke off", e);
    }
  }

  /** Checks that each watcher reaches the last revision and has received the changes of the log. */
  private void checkWatches(List<Future<?>> watches) throws IOException {
    long last = cluster.awaitSameContent(cluster.nodes()).revision();
    WatchedChanges first = watchers.getFirst().changes();
    for (ChaosWatcher watcher : watchers) {
      WatchedChanges changes = watcher.changes();
      Await.until(
          ClusterProcesses.AGREEMENT,
          "a watcher at revision " + changes.upTo() + " comes to " + last,
          () -> changes.upTo() >= last || watches.stream().anyMatch(Future::isDone));
      List<String> wrong = new ArrayList<>(changes.violations(recorder.history()));
      wrong.addAll(first.differences(changes));
      if (!wrong.isEmpty() || changes.upTo() != last) {
        throw failure(
            "a watcher came to " + changes.upTo() + ":\n" + String.join("\n", wrong), null);
      }
      System.out.println(
          "a watcher was told %d revisions over %d connections, with %d gaps that were told"
              .formatted(changes.upTo(), watcher.connections(), changes.gaps()));
    }
  }

  private void checkShards(MovingKeys shards, ChaosBank bank) throws IOException {
    cluster.awaitReady(cluster.nodes());
    shards.awaitRest();
    BankHistory history = bank.finish();
    List<String> wrong = history.violations();
    if (!wrong.isEmpty() || history.transfers() == 0) {
      throw failure(history + ":\n" + String.join("\n", wrong), null);
    }
    System.out.println(history + "; " + shards);
  }

  private void checkLeases() throws IOException {
    List<String> wrong = leases.violations(recorder.history(), watchers.getFirst().changes());
    if (!wrong.isEmpty()) {
      throw failure("leases and locks:\n" + String.join("\n", wrong), null);
    }
    System.out.println(leases);
  }

  static void join(Future<?> client) {
    try {
      client.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private ChaosClient client(int number) {
    String name = "c" + Long.toHexString(seed) + "-" + number;
    return new ChaosClient(name, cluster.nodes(), keys, recorder, tally, random.split());
  }

  /** Starts all nodes, waits until they agree, and reads every key at every node. */
  private void settle() throws IOException {
    try {
      for (ClusterNode node : cluster.nodes()) {
        if (!node.isRunning()) {
          node.restart();
        }
      }
      cluster.awaitReady(cluster.nodes());
      leases.awaitEnd();
      cluster.awaitSameContent(cluster.nodes());
      ChaosClient last = client(CLIENTS);
      for (String key : keys.all()) {
        for (ClusterNode node : cluster.nodes()) {
          Await.until(ClusterProcesses.AGREEMENT, node + " reads", () -> last.read(key, node));
        }
      }
      cluster.awaitSameContent(cluster.nodes());
    } catch (AssertionError e) {
      throw failure("the nodes do not come back to agreement", e);
    }
  }

  private void checkHistory(List<Operation<Call, Reply>> history) throws IOException {
    if (!tally.breaches().isEmpty()) {
      throw failure("answers against the contract:\n" + String.join("\n", tally.breaches()), null);
    }
    Verdict verdict = LinearizabilityChecker.check(KeyModel.INSTANCE, history, LIMITS);
    if (!(verdict instanceof Verdict.Linearizable)) {
      throw failure(verdict.describe(), null);
    }
    if (moving == null
        && RevisionOrder.check(history) instanceof RevisionOrder.Verdict.OutOfOrder wrong) {
      throw failure(wrong.describe(), null);
    }
    System.out.println(
        "seed %d: %d operations, %d faults, %s; %s"
            .formatted(seed, history.size(), done.size(), verdict.describe(), tally));
  }

  /** Returns how many splits, merges and moves have begun. */
  int moves() {
    return moving == null ? 0 : moving.moves();
  }

  /** Returns the number of answered requests. */
  long responses() {
    return tally.responses();
  }

  /** Writes the faults to a file, even if the run succeeded. */
  private Path saveFaults() throws IOException {
    Files.createDirectories(KEPT);
    return Files.write(KEPT.resolve("faults-" + seed + ".txt").toAbsolutePath(), done);
  }

  private AssertionError failure(String why, @Nullable Throwable cause) throws IOException {
    Path faultsDone = saveFaults();
    Path history = KEPT.resolve("history-" + seed + ".txt").toAbsolutePath();
    HistoryText.write(history, recorder.history());
    return new AssertionError(
        why
            + "\nwith -Draftkv.chaos.seed="
            + seed
            + "; the history is in "
            + history
            + ", what was done in "
            + faultsDone
            + "\n"
            + tally,
        cause);
  }
}
