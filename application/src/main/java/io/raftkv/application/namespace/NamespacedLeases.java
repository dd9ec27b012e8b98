package io.raftkv.application.namespace;

import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.domain.key.KeyRanges;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The leases as seen from a {@link Namespace}, whose keys lack the root prefix. */
final class NamespacedLeases implements Leases {
  private final Leases leases;
  private final Namespace namespace;

  /**
   * Creates the view.
   *
   * @param leases the leases without the keys that the caller does not see
   */
  NamespacedLeases(Leases leases, Namespace namespace) {
    this.leases = leases;
    this.namespace = namespace;
  }

  @Override
  public CompletableFuture<LeaseReply<Held>> grant(Duration timeToLive, long id) {
    return leases.grant(timeToLive, id);
  }

  @Override
  public CompletableFuture<LeaseReply<Held>> renew(long id) {
    return leases.renew(id);
  }

  @Override
  public CompletableFuture<LeaseReply<Ended>> revoke(long id) {
    return leases.revoke(id);
  }

  @Override
  public CompletableFuture<LeaseReply<LeaseDetails>> show(long id, int keysAtMost) {
    return leases
        .show(id, keysAtMost)
        .thenApply(
            reply ->
                reply instanceof LeaseReply.Done<LeaseDetails>(LeaseDetails shown)
                    ? new LeaseReply.Done<>(
                        new LeaseDetails(
                            shown.lease(),
                            shown.keys().stream().map(namespace::toCaller).toList(),
                            shown.hasMoreKeys()))
                    : reply);
  }

  @Override
  public CompletableFuture<LeaseReply<Page>> list(long after, int limit) {
    return leases.list(after, limit);
  }

  @Override
  public Leases within(KeyRanges visible) {
    return new NamespacedLeases(leases.within(namespace.toStore(visible)), namespace);
  }

  @Override
  public CompletableFuture<LeaseReply<Boolean>> hasOnly(long id, KeyRanges keys) {
    return leases.hasOnly(id, namespace.toStore(keys));
  }
}
