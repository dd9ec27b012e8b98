package io.raftkv.application.cluster;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.domain.key.KeyRanges;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The leases behind a {@link WriteGate}. A renewal is no write: the leader decides it. */
record GatedLeases(Leases leases, Supplier<@Nullable Refusal> refusal) implements Leases {
  private <T> CompletableFuture<LeaseReply<T>> gated(
      Supplier<CompletableFuture<LeaseReply<T>>> call) {
    Refusal why = refusal.get();
    return why == null
        ? call.get()
        : CompletableFuture.completedFuture(new LeaseReply.Failed<>(new WriteReply.Refused(why)));
  }

  @Override
  public CompletableFuture<LeaseReply<Held>> grant(Duration timeToLive, long id) {
    return gated(() -> leases.grant(timeToLive, id));
  }

  @Override
  public CompletableFuture<LeaseReply<Ended>> revoke(long id) {
    return gated(() -> leases.revoke(id));
  }

  @Override
  public CompletableFuture<LeaseReply<Held>> renew(long id) {
    return leases.renew(id);
  }

  @Override
  public CompletableFuture<LeaseReply<LeaseDetails>> show(long id, int keysAtMost) {
    return gated(() -> leases.show(id, keysAtMost));
  }

  @Override
  public CompletableFuture<LeaseReply<Page>> list(long after, int limit) {
    return gated(() -> leases.list(after, limit));
  }

  @Override
  public CompletableFuture<LeaseReply<Boolean>> hasOnly(long id, KeyRanges keys) {
    return leases.hasOnly(id, keys);
  }

  @Override
  public Leases within(KeyRanges visible) {
    return new GatedLeases(leases.within(visible), refusal);
  }
}
