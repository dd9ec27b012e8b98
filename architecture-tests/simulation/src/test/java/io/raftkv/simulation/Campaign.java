package io.raftkv.simulation;

import io.raftkv.simulation.engine.RareEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Runs seeds, and adds up what they reach. Two runs must never overlap in one JVM: a virtual thread
 * of one could wait for a lock of the JVM that the other holds.
 */
final class Campaign {
  /** The real time after which a run counts as blocked, if its simulated time has stood still. */
  private static final Duration STANDSTILL_MAX = Duration.ofMinutes(2);

  private final Map<RareEvent, Long> counts = new EnumMap<>(RareEvent.class);
  private final List<Long> usefulSeeds = new ArrayList<>();
  private Duration simulated = Duration.ZERO;
  private int seeds;

  /** Runs a seed, and throws if a rule is broken. */
  void run(long seed) throws InterruptedException {
    AtomicReference<LongSupplier> time = new AtomicReference<>(() -> 0);
    FutureTask<List<Simulation.Result>> run =
        new FutureTask<>(() -> Simulation.run(seed, simulator -> time.set(simulator::nanos)));
    Thread thread = Thread.ofPlatform().daemon().start(run);
    try {
      int reached = counts.size();
      for (Simulation.Result result : await(run, time)) {
        simulated = simulated.plus(result.simulated());
        result.counts().forEach((event, count) -> counts.merge(event, count, Long::sum));
      }
      seeds++;
      if (counts.size() > reached) {
        usefulSeeds.add(seed);
      }
    } catch (ExecutionException e) {
      throw new AssertionError(String.valueOf(e.getCause()), e.getCause());
    } catch (TimeoutException e) {
      AssertionError blocked = new AssertionError("a task that must not block or loop does so", e);
      blocked.setStackTrace(thread.getStackTrace());
      throw blocked;
    }
  }

  /** Some seeds take half a minute on an idle machine, so their whole duration has no limit. */
  private static <T> T await(FutureTask<T> run, AtomicReference<LongSupplier> time)
      throws InterruptedException, ExecutionException, TimeoutException {
    while (true) {
      long before = time.get().getAsLong();
      try {
        return run.get(STANDSTILL_MAX.toSeconds(), TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        if (time.get().getAsLong() == before) {
          throw e;
        }
      }
    }
  }

  Set<RareEvent> unreached() {
    Set<RareEvent> events = EnumSet.allOf(RareEvent.class);
    events.removeAll(counts.keySet());
    return events;
  }

  @Override
  public String toString() {
    Duration processor = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    return "%d seeds, %d simulated seconds in %d s of processor time: %s; new events came from %s"
        .formatted(seeds, simulated.toSeconds(), processor.toSeconds(), counts, usefulSeeds);
  }
}
