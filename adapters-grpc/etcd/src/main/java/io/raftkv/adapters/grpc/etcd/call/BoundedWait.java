package io.raftkv.adapters.grpc.etcd.call;

import io.raftkv.application.port.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A wait for a condition, which all callers share. Once it has timed out, nobody waits again until
 * the condition was seen to hold. Thread-safe.
 */
public final class BoundedWait {
  private static final Duration PERIOD = Duration.ofMillis(20);
  private static final CompletableFuture<Boolean> MET = CompletableFuture.completedFuture(true);

  private final BooleanSupplier condition;
  private final Duration period;
  private final Duration timeout;
  private final Scheduler scheduler;
  private final AtomicReference<@Nullable CompletableFuture<Boolean>> current =
      new AtomicReference<>();

  /** Creates a wait for a condition whose check does not block. */
  public BoundedWait(BooleanSupplier condition, Duration timeout, Scheduler scheduler) {
    this(condition, PERIOD, timeout, scheduler);
  }

  BoundedWait(BooleanSupplier condition, Duration period, Duration timeout, Scheduler scheduler) {
    this.period = period;
    this.condition = condition;
    this.timeout = timeout;
    this.scheduler = scheduler;
  }

  /** Returns a future that says whether the condition has held in time. */
  public CompletableFuture<Boolean> whenMet() {
    if (condition.getAsBoolean()) {
      current.set(null);
      return MET;
    }
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    CompletableFuture<Boolean> earlier = current.compareAndExchange(null, begun);
    if (earlier != null) {
      return earlier;
    }
    poll(scheduler.completeOnTimeout(begun, false, timeout));
    return begun;
  }

  private void poll(CompletableFuture<Boolean> wait) {
    if (condition.getAsBoolean()) {
      current.compareAndSet(wait, null);
      wait.complete(true);
    } else if (!wait.isDone()) {
      scheduler.delayed(period, scheduler.pool()).execute(() -> poll(wait));
    }
  }
}
