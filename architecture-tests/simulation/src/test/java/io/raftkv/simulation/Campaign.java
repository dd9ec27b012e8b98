package io.raftkv.simulation;

import io.raftkv.simulation.engine.RareEvent;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Runs seeds on all cores until the first failure, and adds up what they reach. Thread-safe. */
final class Campaign {
  /** The real time after which a run counts as blocked. Most runs need a hundredth. */
  private static final Duration RUN_MAX = Duration.ofMinutes(2);

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final Map<RareEvent, Long> counts = new EnumMap<>(RareEvent.class);
  private Duration simulated = Duration.ZERO;
  private long processorNanos;
  private int started;
  private @Nullable AssertionError failure;

  /**
   * Runs the seeds.
   *
   * @throws AssertionError with the first seed that fails
   */
  void run(LongStream seeds) throws InterruptedException {
    PrimitiveIterator.OfLong remaining = seeds.iterator();
    List<Thread> workers = new ArrayList<>();
    for (int core = 0; core < Runtime.getRuntime().availableProcessors(); core++) {
      workers.add(Thread.ofPlatform().daemon().start(() -> work(remaining)));
    }
    for (Thread worker : workers) {
      worker.join();
    }
    synchronized (this) {
      if (failure != null) {
        throw failure;
      }
    }
  }

  private void work(PrimitiveIterator.OfLong seeds) {
    for (OptionalLong seed = next(seeds); seed.isPresent(); seed = next(seeds)) {
      runWithTimeout(seed.getAsLong());
    }
  }

  private synchronized OptionalLong next(PrimitiveIterator.OfLong seeds) {
    if (failure != null || !seeds.hasNext()) {
      return OptionalLong.empty();
    }
    started++;
    return OptionalLong.of(seeds.nextLong());
  }

  private void runWithTimeout(long seed) {
    FutureTask<?> run = new FutureTask<>(() -> add(Simulation.run(seed)), null);
    Thread thread = Thread.ofPlatform().daemon().start(run);
    try {
      run.get(RUN_MAX.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      fail(seed, e.getCause());
    } catch (TimeoutException | InterruptedException e) {
      AssertionError blocked = new AssertionError("a task that must not block or loop does so");
      blocked.setStackTrace(thread.getStackTrace());
      fail(seed, blocked);
    }
  }

  private synchronized void add(List<Simulation.Result> results) {
    processorNanos += THREADS.getCurrentThreadCpuTime();
    for (Simulation.Result result : results) {
      simulated = simulated.plus(result.simulated());
      result.counts().forEach((event, count) -> counts.merge(event, count, Long::sum));
    }
  }

  private synchronized void fail(long seed, @Nullable Throwable cause) {
    if (failure == null) {
      failure =
          new AssertionError(
              "one of %d runs failed; repeat it with -Draftkv.seed=%d".formatted(started, seed),
              cause);
    }
  }

  synchronized Set<RareEvent> unreached() {
    Set<RareEvent> events = EnumSet.allOf(RareEvent.class);
    events.removeAll(counts.keySet());
    return events;
  }

  @Override
  public synchronized String toString() {
    return "%d seeds, %d simulated seconds in %d s of their threads' processor time: %s"
        .formatted(started, simulated.toSeconds(), processorNanos / 1_000_000_000, counts);
  }
}
