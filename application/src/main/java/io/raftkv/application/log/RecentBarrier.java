package io.raftkv.application.log;

import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.port.log.ReadBarrier.Reached;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A read barrier for callers to whom a state with a bounded lag is enough. While callers keep
 * coming, the barrier is renewed ahead of time, and nobody waits. Thread-safe; does not block.
 */
public final class RecentBarrier {
  /** The state has everything that was acknowledged at least this long before the call. */
  public static final Duration LAG_MAX = Duration.ofMillis(500);

  private static final CompletableFuture<Reached> OPEN =
      CompletableFuture.completedFuture(new Reached(null));

  private final ReadGate gate;
  private final LongSupplier nanoTime;
  private final AtomicLong confirmedNanos; // when the latest barrier began that was reached
  private final AtomicBoolean isRenewing = new AtomicBoolean();

  /** Creates a barrier whose first caller waits for the gate. */
  public RecentBarrier(ReadGate gate, LongSupplier nanoTime) {
    this.gate = gate;
    this.nanoTime = nanoTime;
    this.confirmedNanos = new AtomicLong(nanoTime.getAsLong() - LAG_MAX.toNanos());
  }

  /** Completes once the state lags by at most {@link #LAG_MAX}, or with a refusal. */
  public CompletableFuture<Reached> reach() {
    long now = nanoTime.getAsLong();
    long lag = now - confirmedNanos.get();
    if (lag >= LAG_MAX.toNanos()) {
      return confirm(now);
    }
    if (lag >= LAG_MAX.toNanos() / 2 && isRenewing.compareAndSet(false, true)) {
      var _ = confirm(now).whenComplete((_, _) -> isRenewing.set(false));
    }
    return OPEN;
  }

  private CompletableFuture<Reached> confirm(long beganNanos) {
    return gate.whenReadable(ReadConsistency.LINEARIZABLE)
        .thenApply(
            reached -> {
              if (reached.refusal() == null) {
                confirmedNanos.updateAndGet(last -> beganNanos - last > 0 ? beganNanos : last);
              }
              return reached;
            });
  }
}
