package io.raftkv.application.fairness;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.load.Cost;
import io.raftkv.domain.key.KeyRanges;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A caller's leases. Renewals never wait, and all other requests take turns. */
record FairLeases(Leases leases, Turns turns) implements Leases {
  @Override
  public CompletableFuture<LeaseReply<Held>> renew(long id) {
    return turns.timed(null, () -> leases.renew(id));
  }

  @Override
  public CompletableFuture<LeaseReply<Held>> grant(Duration timeToLive, long id) {
    return take(WorkClass.WRITE, () -> leases.grant(timeToLive, id), _ -> 0);
  }

  @Override
  public CompletableFuture<LeaseReply<Ended>> revoke(long id) {
    return take(WorkClass.WRITE, () -> leases.revoke(id), Ended::keys);
  }

  @Override
  public CompletableFuture<LeaseReply<LeaseDetails>> show(long id, int keysAtMost) {
    return take(
        classOf(keysAtMost), () -> leases.show(id, keysAtMost), shown -> shown.keys().size());
  }

  @Override
  public CompletableFuture<LeaseReply<Page>> list(long after, int limit) {
    return take(classOf(limit), () -> leases.list(after, limit), page -> page.leases().size());
  }

  @Override
  public CompletableFuture<LeaseReply<Boolean>> hasOnly(long id, KeyRanges keys) {
    return take(WorkClass.READ, () -> leases.hasOnly(id, keys), _ -> 0);
  }

  @Override
  public Leases within(KeyRanges visible) {
    return new FairLeases(leases.within(visible), turns);
  }

  private WorkClass classOf(int keys) {
    return keys > turns.fairness().options.fewKeys() ? WorkClass.BULK : WorkClass.READ;
  }

  private <T> CompletableFuture<LeaseReply<T>> take(
      WorkClass of, Supplier<CompletableFuture<LeaseReply<T>>> call, ToLongFunction<T> keys) {
    return turns.take(of, turns.newDemand(), new LeaseCall<>(call, keys));
  }

  private record LeaseCall<T>(
      Supplier<CompletableFuture<LeaseReply<T>>> call, ToLongFunction<T> keys)
      implements Turns.Call<LeaseReply<T>> {
    @Override
    public CompletableFuture<LeaseReply<T>> run() {
      return call.get();
    }

    @Override
    public LeaseReply<T> refused() {
      return new LeaseReply.Failed<>(new WriteReply.Refused(Refusal.OVERLOADED));
    }

    @Override
    public @Nullable Cost shown(LeaseReply<T> reply) {
      return reply instanceof LeaseReply.Done<T>(T result)
          ? Cost.of(0, keys.applyAsLong(result))
          : null;
    }
  }
}
