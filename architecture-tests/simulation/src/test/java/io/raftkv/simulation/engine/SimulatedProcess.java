package io.raftkv.simulation.engine;

import io.raftkv.application.port.Scheduler;
import java.lang.reflect.Constructor;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.Condition;
import java.util.function.Supplier;

/**
 * One process from its start to its crash, with its clocks and threads.
 *
 * <p>Code that blocks runs on virtual threads whose scheduler is the simulator. Such a thread moves
 * only during an event, on the simulator's thread, so {@code join()} and locks work unchanged.
 */
public final class SimulatedProcess implements Scheduler {
  private final Simulator simulator;
  private final String name;
  private final double rate;
  private final long originNanos;
  private final Thread.Builder threads;
  private final List<Runnable> deferred = new ArrayList<>();
  private long clockErrorMillis;
  private long lostNanos; // the time for which the machine has stood still
  private long stillSinceNanos = -1;
  private boolean isPaused;
  private boolean isAlive = true;

  /**
   * Starts a process.
   *
   * @param rate the speed of its clocks, near 1
   */
  public SimulatedProcess(Simulator simulator, String name, double rate) {
    this.simulator = simulator;
    this.name = name;
    this.rate = rate;
    this.originNanos = simulator.random().nextLong();
    this.threads = virtualThreads(pool()).uncaughtExceptionHandler((_, e) -> simulator.fail(e));
  }

  /** Returns virtual threads with another scheduler, which the JDK offers only to its own tests. */
  private static Thread.Builder virtualThreads(Executor scheduler) {
    try {
      Constructor<?> builder =
          Class.forName("java.lang.ThreadBuilders$VirtualThreadBuilder")
              .getDeclaredConstructor(Executor.class);
      builder.setAccessible(true);
      return (Thread.Builder) builder.newInstance(scheduler);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JDK does not let the simulator schedule threads", e);
    }
  }

  public Simulator simulator() {
    return simulator;
  }

  public String name() {
    return name;
  }

  public boolean isAlive() {
    return isAlive;
  }

  /** Returns whether the process is alive and not paused. */
  public boolean isRunning() {
    return isAlive && !isPaused;
  }

  /** Ends the process. None of its tasks runs afterwards. */
  public void crash() {
    isAlive = false;
  }

  /** Stops all threads while the clocks go on. */
  public void pause() {
    isPaused = true;
  }

  /** Stops all threads and both clocks, as the host of a virtual machine does. */
  public void standStill() {
    pause();
    stillSinceNanos = stillSinceNanos < 0 ? simulator.nanos() : stillSinceNanos;
  }

  private long stillNanos() {
    return stillSinceNanos < 0 ? 0 : simulator.nanos() - stillSinceNanos;
  }

  public void resume() {
    clockErrorMillis -= stillNanos() / 1_000_000;
    lostNanos += stillNanos();
    stillSinceNanos = -1;
    isPaused = false;
    deferred.forEach(task -> runAfter(Duration.ZERO, task));
    deferred.clear();
  }

  /** Returns the wall clock, which drifts and jumps. */
  public InstantSource clock() {
    return () -> Instant.ofEpochMilli(simulator.millis() + clockErrorMillis());
  }

  /** Returns how far the wall clock is ahead of the true time. */
  public long clockErrorMillis() {
    return clockErrorMillis
        - stillNanos() / 1_000_000
        + (long) ((rate - 1) * simulator.nanos() / 1e6);
  }

  /** Lets the wall clock jump, so that it is this far ahead besides its drift. */
  public void setClockError(long millis) {
    clockErrorMillis = millis;
  }

  @Override
  public long nanoTime() {
    return originNanos + (long) ((simulator.nanos() - lostNanos - stillNanos()) * rate);
  }

  @Override
  public void runAfter(Duration delay, Runnable task) {
    simulator.after(
        Duration.ofNanos((long) Math.ceil(delay.toNanos() / rate)),
        () -> {
          if (isRunning()) {
            task.run();
          } else if (isAlive) {
            deferred.add(task);
          }
        });
  }

  /** Runs a task again and again. The task must not block. */
  public void every(Duration period, Runnable task) {
    every(() -> period, task);
  }

  /** Repeats the task, with a pause that may change. */
  public void every(Supplier<Duration> period, Runnable task) {
    runAfter(
        period.get().plus(threadDelay()),
        () -> {
          task.run();
          every(period, task);
        });
  }

  /** Returns the time until a thread gets a processor: mostly microseconds, rarely much more. */
  Duration threadDelay() {
    SeededRandom random = simulator.random();
    return random.chance(0.002)
        ? random.millis(1, 100)
        : Duration.ofNanos(random.nextLong(100_000));
  }

  @Override
  public <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, Duration timeout) {
    runAfter(timeout, () -> future.complete(value));
    return future;
  }

  @Override
  public Executor pool() {
    return task -> runAfter(threadDelay(), task);
  }

  /** Starts a thread, which may block. */
  public void start(Runnable task) {
    threads.start(task);
  }

  /** Returns an executor that starts a thread for each task. */
  public ExecutorService threads() {
    return Executors.newThreadPerTaskExecutor(threads.factory());
  }

  @Override
  public void sleep(Duration time) {
    after(time).join();
  }

  /** Blocks until the future is done. Returns nothing if the time is over before that. */
  public <T> Optional<T> await(CompletableFuture<T> future, Duration timeout) {
    CompletableFuture<Optional<T>> result = future.thenApply(Optional::of);
    return completeOnTimeout(result, Optional.empty(), timeout).join();
  }

  @Override
  @SuppressWarnings("WaitNotInLoop") // the callers have the loop
  public void await(Condition condition, Duration time) {
    CompletableFuture<?> timer = after(time);
    var _ = timer.thenRun(Thread.currentThread()::interrupt);
    try {
      condition.await();
    } catch (InterruptedException timeIsOver) {
      return;
    }
    timer.cancel(false);
    var _ = Thread.interrupted(); // the time may have ended after the signal
  }
}
