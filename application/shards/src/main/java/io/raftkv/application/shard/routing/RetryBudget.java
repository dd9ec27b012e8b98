package io.raftkv.application.shard.routing;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KvRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Retries one request, with random pauses, for as long as its deadline allows. Keys that are being
 * transferred or have an intent are unavailable for some milliseconds.
 */
public final class RetryBudget {
  private static final long PAUSE_NANOS = 2_000_000;
  private static final long PAUSE_NANOS_MAX = 50_000_000;

  private final LocalReplicas groups;
  private final long beganNanos;

  public RetryBudget(LocalReplicas groups) {
    this.groups = groups;
    this.beganNanos = groups.nanoTime();
  }

  /** Returns the time until the deadline; negative after it. */
  Duration left() {
    return groups.cluster().writeTimeout().minusNanos(groups.nanoTime() - beganNanos);
  }

  /** Makes attempts until one finds its keys, and returns the reply to the last one. */
  public <R> CompletableFuture<R> repeatWhileMoved(
      KvRequest<R> request, Supplier<CompletableFuture<R>> attempt) {
    return repeat(attempt, reply -> request.refusal(reply) == Refusal.MOVED);
  }

  /**
   * Makes attempts as long as the reply calls for a retry, and returns the reply to the last one.
   */
  public <T> CompletableFuture<T> repeat(
      Supplier<CompletableFuture<T>> attempt, Predicate<T> shouldRetry) {
    CompletableFuture<T> made = attempt.get();
    return made.thenCompose(
        reply ->
            shouldRetry.test(reply)
                    && left().toNanos() > 2 * PAUSE_NANOS_MAX
                    && !groups.waiting().isShutdown()
                ? pause().thenCompose(_ -> repeat(attempt, shouldRetry))
                : made);
  }

  /** Pauses for a random time, so that transactions which conflicted do not meet again. */
  private CompletableFuture<?> pause() {
    long longest = Math.min(PAUSE_NANOS + (groups.nanoTime() - beganNanos) / 8, PAUSE_NANOS_MAX);
    CompletableFuture<?> due = new CompletableFuture<>();
    var _ =
        groups
            .waiting()
            .schedule(
                () -> due.complete(null),
                groups.environment().random().nextLong(longest / 4, longest),
                TimeUnit.NANOSECONDS);
    return due;
  }
}
