package io.raftkv.bootstrap.metrics;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.bootstrap.metrics.MeteredStore.Operation;
import io.raftkv.bootstrap.metrics.MeteredStore.Status;
import io.raftkv.domain.key.KeyRanges;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Leases whose operations are counted and timed with those of their store. */
final class MeteredLeases implements Leases {
  private final Leases leases;
  private final MeteredStore meters;

  MeteredLeases(Leases leases, MeteredStore meters) {
    this.leases = leases;
    this.meters = meters;
  }

  private static <T> Status status(LeaseReply<T> reply) {
    return switch (reply) {
      case LeaseReply.Done<T> _ -> Status.SUCCESS;
      case LeaseReply.Failed<T>(WriteReply why) -> MeteredStore.ofWrite(why);
    };
  }

  @Override
  public CompletableFuture<LeaseReply<Held>> grant(Duration timeToLive, long id) {
    long start = System.nanoTime();
    return meters.metered(
        Operation.LEASE_GRANT, MeteredLeases::status, leases.grant(timeToLive, id), start);
  }

  @Override
  public CompletableFuture<LeaseReply<Held>> renew(long id) {
    long start = System.nanoTime();
    return meters.metered(Operation.LEASE_RENEW, MeteredLeases::status, leases.renew(id), start);
  }

  @Override
  public CompletableFuture<LeaseReply<Ended>> revoke(long id) {
    long start = System.nanoTime();
    return meters.metered(Operation.LEASE_REVOKE, MeteredLeases::status, leases.revoke(id), start);
  }

  @Override
  public CompletableFuture<LeaseReply<LeaseDetails>> show(long id, int keysAtMost) {
    long start = System.nanoTime();
    return meters.metered(
        Operation.LEASE_GET, MeteredLeases::status, leases.show(id, keysAtMost), start);
  }

  @Override
  public CompletableFuture<LeaseReply<Page>> list(long after, int limit) {
    long start = System.nanoTime();
    return meters.metered(
        Operation.LEASE_LIST, MeteredLeases::status, leases.list(after, limit), start);
  }

  @Override
  public Leases within(KeyRanges visible) {
    return new MeteredLeases(leases.within(visible), meters);
  }

  @Override
  public CompletableFuture<LeaseReply<Boolean>> hasOnly(long id, KeyRanges keys) {
    return leases.hasOnly(id, keys); // not metered, because it is a part of other requests
  }
}
