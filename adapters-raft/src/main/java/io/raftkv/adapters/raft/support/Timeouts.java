package io.raftkv.adapters.raft.support;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Timeouts for futures that nearly always complete in time. They end up to 50 ms late. In return,
 * they wake no thread, which {@link CompletableFuture#orTimeout} does twice for each future.
 * Thread-safe.
 */
public final class Timeouts {
  private final LongSupplier nanoTime;
  private final Executor later;
  private final Set<Deadline> deadlines = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isCheckDue = new AtomicBoolean();

  private record Deadline(CompletableFuture<?> future, long nanos) {}

  public Timeouts() {
    this(
        System::nanoTime,
        CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run));
  }

  Timeouts(LongSupplier nanoTime, Executor later) {
    this.nanoTime = nanoTime;
    this.later = later;
  }

  /** Returns the future, which fails with a {@link TimeoutException} unless it is done in time. */
  public <T> CompletableFuture<T> limit(CompletableFuture<T> future, Duration timeout) {
    if (!future.isDone()) {
      Deadline deadline = new Deadline(future, nanoTime.getAsLong() + timeout.toNanos());
      deadlines.add(deadline);
      var _ = future.whenComplete((_, _) -> deadlines.remove(deadline));
      checkLater();
    }
    return future;
  }

  private void checkLater() {
    if (isCheckDue.compareAndSet(false, true)) {
      later.execute(this::check);
    }
  }

  private void check() {
    isCheckDue.set(false);
    long now = nanoTime.getAsLong();
    for (Deadline deadline : deadlines) {
      if (now - deadline.nanos() >= 0) {
        deadline.future().completeExceptionally(new TimeoutException());
      }
    }
    if (!deadlines.isEmpty()) {
      checkLater();
    }
  }
}
