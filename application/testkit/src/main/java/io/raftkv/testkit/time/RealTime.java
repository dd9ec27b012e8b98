package io.raftkv.testkit.time;

import io.raftkv.application.port.Environment;
import io.raftkv.application.port.Scheduler;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;

/** A scheduler for tests that run in real time, on the JDK's timer and common pool. */
public class RealTime implements Scheduler {
  public static final Scheduler SCHEDULER = new RealTime();

  protected RealTime() {}

  /** Returns an environment with this scheduler, the wall clock, and real random numbers. */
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
  public void sleep(Duration time) throws InterruptedException {
    CountDownLatch over = new CountDownLatch(1);
    runAfter(time, over::countDown);
    over.await();
  }

  @Override
  @SuppressWarnings("WaitNotInLoop") // the callers have the loop
  public void await(Condition condition, Duration time) throws InterruptedException {
    var _ = condition.awaitNanos(time.toNanos());
  }
}
