package io.raftkv.simulation.engine;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The queue of events that stands in for all clocks, timers and threads of a run. One thread takes
 * the events in the order of simulated time, so the seed alone decides what happens.
 */
public final class Simulator {

  /** The number of events at which a run counts as spinning. Most runs need a fiftieth. */
  private static final long EVENTS_MAX = 20_000_000;

  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final SeededRandom random;
  private final long beginningMillis;
  private final Trace trace = new Trace(this::nanos);
  private final Map<RareEvent, Long> counts = new EnumMap<>(RareEvent.class);
  private @Nullable Thread thread; // the one that runs the events
  private volatile long nanos; // another thread checks that it advances
  private long scheduled;
  private long digest;
  private @Nullable Throwable failure;

  private record Event(long nanos, long sequence, Runnable task) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return nanos == other.nanos
          ? Long.compare(sequence, other.sequence)
          : Long.compare(nanos, other.nanos);
    }
  }

  public Simulator(long seed) {
    this(seed, 1_800_000_000_000L);
  }

  private Simulator(long seed, long beginningMillis) {
    this.random = new SeededRandom(seed);
    this.beginningMillis = beginningMillis;
  }

  /** Returns a simulator without events, whose time begins where this one's is now. */
  public Simulator successor() {
    return new Simulator(random.nextLong(), millis());
  }

  public SeededRandom random() {
    return random;
  }

  public Trace trace() {
    return trace;
  }

  /** Returns the true time since the beginning of the run. */
  public long nanos() {
    return nanos;
  }

  /** Returns the true time in milliseconds since the epoch. */
  public long millis() {
    return beginningMillis + nanos / 1_000_000;
  }

  /** Returns whether more than this time has passed since an earlier value of {@link #nanos}. */
  public boolean hasPassed(Duration time, long sinceNanos) {
    return nanos - sinceNanos > time.toNanos();
  }

  /** Runs a task after a delay of true time. The task must not block. */
  public void after(Duration delay, Runnable task) {
    if (thread != null
        && !Thread.currentThread().isVirtual()
        && !Thread.currentThread().equals(thread)) {
      fail(new AssertionError("a real thread takes part in the simulation"));
      return;
    }
    events.add(new Event(nanos + Math.max(0, delay.toNanos()), scheduled++, task));
  }

  /** Runs a task again and again. The task must not block. */
  public void every(Duration period, Runnable task) {
    after(
        period,
        () -> {
          task.run();
          every(period, task);
        });
  }

  /** Runs events until the future is done. Returns the first failure, or null. */
  public @Nullable Throwable runUntil(CompletableFuture<?> end) {
    thread = Thread.currentThread();
    while (failure == null && !end.isDone()) {
      Event next = events.remove();
      nanos = next.nanos();
      digest = (31 * digest + nanos) * 31 + next.sequence();
      try {
        next.task().run();
      } catch (RuntimeException | AssertionError e) {
        fail(e);
      }
      check(scheduled < EVENTS_MAX, () -> "the run does not end");
    }
    return failure;
  }

  /** Ends the run. An exception would be lost in the callback of a future. */
  public void fail(Throwable cause) {
    failure = failure == null ? cause : failure;
  }

  /** Ends the run unless a rule holds. */
  public void check(boolean holds, Supplier<String> violation) {
    if (!holds && failure == null) {
      fail(new AssertionError(violation.get()));
    }
  }

  public void count(RareEvent event) {
    counts.merge(event, 1L, Long::sum);
  }

  public void countIf(boolean happened, RareEvent event) {
    if (happened) {
      count(event);
    }
  }

  public Map<RareEvent, Long> counts() {
    return Collections.unmodifiableMap(counts);
  }

  /** Returns a checksum of the times and the order of all events so far. */
  public long digest() {
    return digest;
  }
}
