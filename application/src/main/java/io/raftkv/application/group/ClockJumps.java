package io.raftkv.application.group;

import io.raftkv.application.port.log.LeaseRenewer;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The barrier of a node that follows a test's clock. After that clock has moved, a request waits
 * until the leader has removed what has expired. A test thus needs no pause after a jump.
 * Thread-safe.
 */
final class ClockJumps implements Supplier<CompletableFuture<?>> {
  private static final LeaseRenewer.Request NO_LEASES =
      new LeaseRenewer.Request(Long.MAX_VALUE, List.of(), List.of());

  private final InstantSource clock;
  private final LeaseRenewer leader;
  private volatile long settledMillis = Long.MIN_VALUE;

  ClockJumps(InstantSource clock, LeaseRenewer leader) {
    this.clock = clock;
    this.leader = leader;
  }

  /** Completes in any case. Without a leader, the request finds that out by itself. */
  @Override
  public CompletableFuture<?> get() {
    long now = clock.millis();
    if (now == settledMillis) {
      return CompletableFuture.completedFuture(null);
    }
    return leader
        .send(NO_LEASES)
        .handle(
            (response, _) -> {
              if (response instanceof LeaseRenewer.Response.Remaining) {
                settledMillis = now;
              }
              return now;
            });
  }
}
