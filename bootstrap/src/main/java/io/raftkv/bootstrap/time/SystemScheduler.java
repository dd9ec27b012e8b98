package io.raftkv.bootstrap.time;

import io.raftkv.application.port.Environment;
import io.raftkv.application.port.Scheduler;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;

/**
 * The scheduler of a real node: the JDK's clock, timer and common pool. Its other threads end when
 * they are idle, so there is nothing to close.
 */
public final class SystemScheduler implements Scheduler {
  public static final Scheduler SCHEDULER = new SystemScheduler();

  /** The number of reads that the disk gets at once. */
  private static final int DISK_THREADS = 8;

  /** Short, because the closing of a member inside a program waits for these threads. */
  private static final long IDLE_SECONDS = 1;

  private final Executor disk = threadsOnDemand("raftkv-value-reader", DISK_THREADS);

  private final Executor scans =
      threadsOnDemand("raftkv-scan", Runtime.getRuntime().availableProcessors() + 1);

  private SystemScheduler() {}

  /** Returns an executor with at most so many threads, which end when they are idle. */
  public static Executor threadsOnDemand(String name, int threads) {
    ThreadPoolExecutor executor =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name(name).daemon().factory());
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }

  /** Returns an environment with this scheduler, the clock, and real random numbers. */
  public static Environment environment(InstantSource clock) {
    return new Environment(
        clock, SCHEDULER, () -> ThreadLocalRandom.current().nextLong(), new SecureRandom());
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public void runAfter(Duration delay, Runnable task) {
    CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
        .execute(task);
  }

  @Override
  public <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, Duration timeout) {
    return future.completeOnTimeout(value, timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public Executor pool() {
    return ForkJoinPool.commonPool();
  }

  @Override
  public Executor disk() {
    return disk;
  }

  @Override
  public Executor scans() {
    return scans;
  }

  @Override
  public void sleep(Duration time) throws InterruptedException {
    Thread.sleep(time);
  }

  @Override
  @SuppressWarnings("WaitNotInLoop") // the callers have the loop
  public void await(Condition condition, Duration time) throws InterruptedException {
    var _ = condition.awaitNanos(time.toNanos());
  }
}
