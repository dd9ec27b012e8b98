package io.raftkv.simulation.engine;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** An executor with one thread of a simulated process. It runs its tasks in their order. */
public final class SimulatedExecutor extends AbstractExecutorService
    implements ScheduledExecutorService {
  private final SimulatedProcess process;
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  public SimulatedExecutor(SimulatedProcess process) {
    this.process = process;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    process.pool().execute(() -> tasks.remove().run());
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    return schedule(Executors.callable(task), delay, unit);
  }

  @Override
  public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
    return new Task<>(task, Duration.ZERO).runAfter(Duration.ofNanos(unit.toNanos(delay)));
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable task, long delay, long period, TimeUnit unit) {
    return new Task<>(Executors.callable(task), Duration.ofNanos(unit.toNanos(period)))
        .runAfter(Duration.ofNanos(unit.toNanos(delay)));
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable task, long delay, long period, TimeUnit unit) {
    return scheduleWithFixedDelay(task, delay, period, unit); // tasks take no simulated time
  }

  /** A task with a delay. Its exception ends the run, where a real executor would hide it. */
  private final class Task<V> extends FutureTask<V> implements ScheduledFuture<V> {
    private final Duration period; // zero if the task runs once
    private long dueNanos;

    Task(Callable<V> task, Duration period) {
      super(task);
      this.period = period;
    }

    Task<V> runAfter(Duration delay) {
      dueNanos = process.nanoTime() + delay.toNanos();
      if (delay.isPositive()) {
        process.runAfter(delay, () -> execute(this));
      } else {
        execute(this);
      }
      return this;
    }

    @Override
    public void run() {
      if (period.isZero()) {
        super.run();
      } else if (runAndReset()) {
        var _ = runAfter(period);
      }
    }

    @Override
    protected void setException(Throwable error) {
      process.simulator().fail(error);
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(Duration.ofNanos(dueNanos - process.nanoTime()));
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
    }
  }

  @Override
  public boolean isShutdown() {
    return !process.isAlive();
  }

  @Override
  public boolean isTerminated() {
    return isShutdown();
  }

  @Override
  public void shutdown() {
    throw new UnsupportedOperationException("a simulated process ends only by a crash");
  }

  @Override
  public List<Runnable> shutdownNow() {
    shutdown();
    return List.of();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return isTerminated();
  }
}
