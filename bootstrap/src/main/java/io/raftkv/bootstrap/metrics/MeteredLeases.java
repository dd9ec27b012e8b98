package io.raftkv.bootstrap.metrics;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.bootstrap.metrics.MeteredStore.Operation;
import io.raftkv.bootstrap.metrics.MeteredStore.Status;
import io.raftkv.domain.key.KeyRanges;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Leases whose operations are counted and timed with those of their store. */
record MeteredLeases(Leases leases, MeteredStore meters) implements Leases {

  private static <T> Status status(LeaseReply<T> reply) {
    return switch (reply) {
      case LeaseReply.Done<T> _ -> Status.SUCCESS;
      case LeaseReply.Failed<T>(WriteReply why) -> MeteredStore.ofWrite(why);
    };
  }

  @Override
  public CompletableFuture<LeaseReply<Held>> grant(Duration timeToLive, long id) {
    return metered(Operation.LEASE_GRANT, () -> leases.grant(timeToLive, id));
  }

  @Override
  public CompletableFuture<LeaseReply<Held>> renew(long id) {
    return metered(Operation.LEASE_RENEW, () -> leases.renew(id));
  }

  @Override
  public CompletableFuture<LeaseReply<Ended>> revoke(long id) {
    return metered(Operation.LEASE_REVOKE, () -> leases.revoke(id));
  }

  @Override
  public CompletableFuture<LeaseReply<LeaseDetails>> show(long id, int keysAtMost) {
    return metered(Operation.LEASE_GET, () -> leases.show(id, keysAtMost));
  }

  @Override
  public CompletableFuture<LeaseReply<Page>> list(long after, int limit) {
    return metered(Operation.LEASE_LIST, () -> leases.list(after, limit));
  }

  @Override
  public Leases within(KeyRanges visible) {
    return new MeteredLeases(leases.within(visible), meters);
  }

  @Override
  public CompletableFuture<LeaseReply<Boolean>> hasOnly(long id, KeyRanges keys) {
    return leases.hasOnly(id, keys); // not metered, because it is a part of other requests
  }

  private <T> CompletableFuture<LeaseReply<T>> metered(
      Operation operation, Supplier<CompletableFuture<LeaseReply<T>>> call) {
    long start = System.nanoTime();
    return meters.metered(operation, MeteredLeases::status, call.get(), start);
  }
}
