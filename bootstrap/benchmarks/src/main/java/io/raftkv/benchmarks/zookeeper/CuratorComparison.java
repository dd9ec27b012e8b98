package io.raftkv.benchmarks.zookeeper;

import io.raftkv.benchmarks.cluster.RaftServers;
import io.raftkv.benchmarks.cluster.Servers;
import io.raftkv.benchmarks.cluster.ZooKeeperServers;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.Figure;
import io.raftkv.benchmarks.report.RatioTable;
import io.raftkv.benchmarks.report.Rounds;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/** Measures the client's recipes and Curator's in turns, with one client at each of three nodes. */
public final class CuratorComparison {
  private static final int THREADS = 24;
  private static final long WAIT_SECONDS = 60;

  private final Effort effort;
  private final RatioTable table = new RatioTable("Curator");

  private record Side(boolean isOurs, String firstAddress, List<Recipes> clients)
      implements AutoCloseable {
    static Side connect(boolean isOurs, IntFunction<String> addresses) throws Exception {
      List<Recipes> clients = new ArrayList<>();
      for (int node = 0; node < Servers.NODES; node++) {
        clients.add(Recipes.connect(isOurs, addresses.apply(node)));
      }
      return new Side(isOurs, addresses.apply(0), clients);
    }

    @Override
    public void close() {
      clients.forEach(Recipes::close);
    }
  }

  private interface Measurement {
    double take(Side side) throws Exception;
  }

  private CuratorComparison(Effort effort) {
    this.effort = effort;
  }

  /** Runs the benchmark and returns its section of the report. */
  public static String section(Effort effort) throws IOException, InterruptedException {
    try (WorkFolder work = WorkFolder.create("curator");
        var ours = new RaftServers(work.path().resolve("raftkv"), Servers.NODES);
        var theirs = new ZooKeeperServers(work.path().resolve("zookeeper"), Servers.NODES)) {
      var _ = ours.timeStart();
      var _ = theirs.timeStart();
      try (Side a = Side.connect(true, node -> ours.grpcUri(node).getAuthority());
          Side b = Side.connect(false, theirs::clientAddress)) {
        return "### Curator\n\n" + new CuratorComparison(effort).measure(a, b);
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      throw e;
    } catch (Exception e) { // as Curator declares it
      throw new IOException(e);
    }
  }

  private String measure(Side ours, Side theirs) throws Exception {
    row("numbers of a counter, 24 threads, a second", ours, theirs, this::count);
    row("from a write to a local copy's listener, ms", ours, theirs, this::copyMillis);
    row("a new leader acts after a close, ms", ours, theirs, this::closeMillis);
    row(
        "… after `kill -9`, with a timeout of 5 s, ms",
        ours,
        theirs,
        CuratorComparison::killMillis);
    return table.markdown();
  }

  /** The first round warms up. */
  private void row(String what, Side ours, Side theirs, Measurement measurement) throws Exception {
    List<Double> a = new ArrayList<>();
    List<Double> b = new ArrayList<>();
    for (int round = 0; round <= effort.rounds(); round++) {
      a.add(measurement.take(ours));
      b.add(measurement.take(theirs));
    }
    table.row(what, new Rounds(a.subList(1, a.size())), new Rounds(b.subList(1, b.size())));
  }

  private double count(Side side) throws Exception {
    long seconds = effort.choose(5, 1);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    Set<Long> numbers = ConcurrentHashMap.newKeySet();
    List<Callable<Boolean>> threads = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      Recipes client = side.clients().get(i % Servers.NODES);
      threads.add(
          () -> {
            for (long number = client.next(); System.nanoTime() < end; number = client.next()) {
              if (!numbers.add(number)) {
                throw new IllegalStateException("the number " + number + " was given twice");
              }
            }
            return true;
          });
    }
    try (ExecutorService pool = Executors.newFixedThreadPool(THREADS)) {
      for (Future<Boolean> thread : pool.invokeAll(threads)) {
        var _ = thread.get();
      }
    }
    return (double) numbers.size() / seconds;
  }

  private double copyMillis(Side side) throws Exception {
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    AtomicLong seenAt = new AtomicLong();
    double[] delays = new double[effort.choose(600, 30)];
    for (int node = 0, i = 0;
        node < Servers.NODES;
        node++) { // so that the leader's place does not count
      try (var _ =
          side.clients()
              .get((node + 1) % Servers.NODES)
              .follow(
                  value -> {
                    seenAt.set(System.nanoTime());
                    seen.add(value);
                  })) {
        for (; i < delays.length * (node + 1) / Servers.NODES; i++) {
          String value = UUID.randomUUID().toString();
          long began = System.nanoTime();
          side.clients().get(node).publish(value);
          while (!value.equals(Objects.requireNonNull(seen.poll(WAIT_SECONDS, TimeUnit.SECONDS)))) {
            Thread.onSpinWait(); // an earlier value
          }
          delays[i] = (seenAt.get() - began) / 1e6;
        }
      }
    }
    return Figure.median(delays);
  }

  private double closeMillis(Side side) throws Exception {
    double[] times = new double[effort.choose(30, 3)];
    for (int i = 0; i < times.length; i++) {
      String election = "e" + UUID.randomUUID();
      CompletableFuture<Boolean> leads = new CompletableFuture<>();
      AutoCloseable first =
          side.clients().get(i % Servers.NODES).stand(election, () -> leads.complete(true));
      var _ = leads.get(WAIT_SECONDS, TimeUnit.SECONDS);
      times[i] = succeed(side.clients().get((i + 1) % Servers.NODES), election, first);
    }
    return Figure.median(times);
  }

  private static double killMillis(Side side) throws Exception {
    String election = "e" + UUID.randomUUID();
    Process leader =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                DoomedLeader.class.getName(),
                Boolean.toString(side.isOurs()),
                side.firstAddress(),
                election)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      if (leader.inputReader().lines().noneMatch(election::equals)) {
        throw new IllegalStateException("the leader's process has ended");
      }
      Thread.sleep(
          ThreadLocalRandom.current()
              .nextLong(Recipes.TIMEOUT.toMillis())); // any time between renewals
      return succeed(side.clients().getLast(), election, leader::destroyForcibly);
    } finally {
      leader.destroyForcibly();
    }
  }

  /** Returns the milliseconds from the leader's end to the callback of a waiting candidate. */
  private static double succeed(Recipes client, String election, AutoCloseable leader)
      throws Exception {
    CompletableFuture<Long> electedAt = new CompletableFuture<>();
    try (var _ = client.stand(election, () -> electedAt.complete(System.nanoTime()))) {
      do {
        Thread.sleep(20);
      } while (client.candidates(election) < 2);
      long began = System.nanoTime();
      leader.close();
      return (electedAt.get(WAIT_SECONDS, TimeUnit.SECONDS) - began) / 1e6;
    }
  }
}
