package io.raftkv.client;

import java.time.Duration;
import java.util.Optional;

/**
 * The leases of the store, as blocking calls. Thread-safe. A method throws {@link RaftKvException}
 * if the call fails. {@link AsyncLeases} describes leases.
 */
public final class BlockingLeases {
  private final AsyncLeases async;

  BlockingLeases(AsyncLeases async) {
    this.async = async;
  }

  /**
   * Creates a lease, and renews it until it is closed.
   *
   * @param timeToLive the time for which the keys stay after the last renewal. The server raises it
   *     to a second, and cuts it to 365 days
   * @throws IllegalArgumentException if the time to live is not positive
   */
  public Lease open(Duration timeToLive) {
    return Blocking.of(async.open(timeToLive));
  }

  /** Renews an existing lease until it is closed. The result is empty if the lease is gone. */
  public Optional<Lease> keepAlive(long id) {
    return Blocking.of(async.keepAlive(id));
  }

  /**
   * Creates a lease that the caller renews.
   *
   * @throws IllegalArgumentException if the time to live is not positive
   */
  public LeaseState grant(Duration timeToLive) {
    return Blocking.of(async.grant(timeToLive));
  }

  /** Gives a lease its full time to live again. The result is empty if the lease is gone. */
  public Optional<LeaseState> renew(long id) {
    return Blocking.of(async.renew(id));
  }

  /**
   * Ends a lease and deletes its keys, all at one revision. The result is empty if the lease was
   * gone already.
   */
  public Optional<DeletedRange> revoke(long id) {
    return Blocking.of(async.revoke(id));
  }

  /** Returns a lease with its first 10,000 keys. The result is empty if the lease is gone. */
  public Optional<LeaseDetails> show(long id) {
    return Blocking.of(async.show(id));
  }

  /** Returns the first page of all leases. */
  public LeasePage list() {
    return Blocking.of(async.list());
  }

  /**
   * Returns another page of leases.
   *
   * @param next the position that the page before names
   */
  public LeasePage list(String next) {
    return Blocking.of(async.list(next));
  }
}
