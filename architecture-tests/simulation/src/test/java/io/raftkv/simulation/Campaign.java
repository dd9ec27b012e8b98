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

/**
 * Runs seeds, and adds up what they reach. Two runs must never overlap in one JVM: a virtual thread
 * of one could wait for a lock of the JVM that the other holds.
 */
final class Campaign {
  /** The real time after which a run counts as blocked. Most runs need a hundredth. */
  private static final Duration RUN_MAX = Duration.ofMinutes(2);

  private final Map<RareEvent, Long> counts = new EnumMap<>(RareEvent.class);
  private final List<Long> usefulSeeds = new ArrayList<>();
  private Duration simulated = Duration.ZERO;
  private int seeds;

  /** Runs a seed, and throws if a rule is broken. */
  void run(long seed) throws InterruptedException {
    FutureTask<List<Simulation.Result>> run = new FutureTask<>(() -> Simulation.run(seed));
    Thread thread = Thread.ofPlatform().daemon().start(run);
    try {
      int reached = counts.size();
      for (Simulation.Result result : run.get(RUN_MAX.toSeconds(), TimeUnit.SECONDS)) {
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
