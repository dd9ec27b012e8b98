package io.raftkv.client;

import io.raftkv.protocol.v1.GetLeaseRequest;
import io.raftkv.protocol.v1.GrantLeaseRequest;
import io.raftkv.protocol.v1.LeaseGrpc;
import io.raftkv.protocol.v1.LeaseStatus;
import io.raftkv.protocol.v1.ListLeasesRequest;
import io.raftkv.protocol.v1.RenewLeaseRequest;
import io.raftkv.protocol.v1.RevokeLeaseRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * The leases of the store, as futures. A lease is a time to live that several keys share. Once
 * nobody has renewed the lease for that time, the store deletes its keys. Thread-safe.
 *
 * <p>{@link #open} returns a lease that renews itself. The other methods are for programs that
 * renew leases themselves, and for tools.
 */
public final class AsyncLeases {
  private static final int KEYS_MAX = 10_000;
  private static final int PAGE_SIZE = 1_000;

  private final ClientCore core;
  private final Duration deadline;

  AsyncLeases(ClientCore core, Duration deadline) {
    this.core = core;
    this.deadline = deadline;
  }

  /**
   * Creates a lease, and renews it until it is closed.
   *
   * @param timeToLive the time for which the keys stay after the last renewal. The server raises it
   *     to a second, and cuts it to 365 days
   * @throws IllegalArgumentException if the time to live is not positive
   */
  public CompletableFuture<Lease> open(Duration timeToLive) {
    long began = System.nanoTime();
    return started(
        grant(timeToLive, state -> new Lease(core, deadline, LeaseTimes.of(state, began))));
  }

  /** Renews an existing lease until it is closed. The result is empty if the lease is gone. */
  public CompletableFuture<Optional<Lease>> keepAlive(long id) {
    long began = System.nanoTime();
    CompletableFuture<Optional<Lease>> lease =
        renew(id, state -> new Lease(core, deadline, LeaseTimes.of(state, began)));
    var unused = ClientFuture.own(lease).thenAccept(found -> found.ifPresent(Lease::start));
    return lease;
  }

  /** Starts the renewals only if the caller gets the lease, and can close it. */
  private static CompletableFuture<Lease> started(CompletableFuture<Lease> lease) {
    var unused = ClientFuture.own(lease).thenAccept(Lease::start);
    return lease;
  }

  /**
   * Creates a lease that the caller renews.
   *
   * @throws IllegalArgumentException if the time to live is not positive
   */
  public CompletableFuture<LeaseState> grant(Duration timeToLive) {
    return grant(timeToLive, Function.identity());
  }

  private <T> CompletableFuture<T> grant(Duration timeToLive, Function<LeaseState, T> result) {
    long millis = TimesToLive.millis(timeToLive);
    long id = newId();
    return RetriedCall.start(
        core,
        CallSpec.repeatable(
                LeaseGrpc.getGrantMethod(),
                GrantLeaseRequest.newBuilder().setTtlMillis(millis).setId(id).build(),
                response -> result.apply(state(response.getLease())))
            .expecting(
                failure ->
                    isServerError(
                            failure, "lease_exists") // an earlier attempt of this call created it
                        ? result.apply(granted(id, millis))
                        : null),
        deadline);
  }

  static long newId() {
    return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
  }

  private static LeaseState granted(long id, long millis) {
    Duration timeToLive = TimesToLive.ofLease(millis);
    return new LeaseState(id, timeToLive, timeToLive);
  }

  private static boolean isServerError(AttemptFailure failure, String code) {
    return failure.fromServer() && failure.code().equals(code);
  }

  static LeaseState state(LeaseStatus status) {
    return new LeaseState(
        status.getId(),
        Duration.ofMillis(status.getTtlMillis()),
        Duration.ofMillis(status.getRemainingMillis()));
  }

  /** Gives a lease its full time to live again. The result is empty if the lease is gone. */
  public CompletableFuture<Optional<LeaseState>> renew(long id) {
    return renew(id, Function.identity());
  }

  private <T> CompletableFuture<Optional<T>> renew(long id, Function<LeaseState, T> result) {
    return orGone(
        CallSpec.repeatable(
            LeaseGrpc.getRenewMethod(),
            RenewLeaseRequest.newBuilder().setId(id).build(),
            response -> Optional.of(result.apply(state(response.getLease())))));
  }

  /**
   * Ends a lease and deletes its keys, all at one revision. The result is empty if the lease was
   * gone already.
   */
  public CompletableFuture<Optional<DeletedRange>> revoke(long id) {
    return orGone(
        CallSpec.repeatable(
            LeaseGrpc.getRevokeMethod(),
            RevokeLeaseRequest.newBuilder().setId(id).build(),
            response ->
                Optional.of(new DeletedRange(response.getRevision(), response.getDeleted()))));
  }

  /** Returns a lease with its first 10,000 keys. The result is empty if the lease is gone. */
  public CompletableFuture<Optional<LeaseDetails>> show(long id) {
    return orGone(
        CallSpec.read(
            LeaseGrpc.getGetMethod(),
            GetLeaseRequest.newBuilder().setId(id).setKeyLimit(KEYS_MAX).build(),
            response ->
                Optional.of(
                    new LeaseDetails(
                        state(response.getLease()),
                        response.getKeysList().stream().map(Messages::sequence).toList(),
                        response.getMore()))));
  }

  private <Q extends com.google.protobuf.MessageLite, R, T> CompletableFuture<Optional<T>> orGone(
      CallSpec<Q, R, Optional<T>> spec) {
    return RetriedCall.start(
        core,
        spec.expecting(
            failure -> isServerError(failure, "lease_not_found") ? Optional.empty() : null),
        deadline);
  }

  /** Returns the first page of all leases. */
  public CompletableFuture<LeasePage> list() {
    return list("");
  }

  /**
   * Returns another page of leases.
   *
   * @param next the position that the page before names
   */
  public CompletableFuture<LeasePage> list(String next) {
    return RetriedCall.start(
        core,
        CallSpec.read(
            LeaseGrpc.getListMethod(),
            ListLeasesRequest.newBuilder().setPageSize(PAGE_SIZE).setPageToken(next).build(),
            response ->
                new LeasePage(
                    response.getLeasesList().stream().map(AsyncLeases::state).toList(),
                    Optional.of(response.getNextPageToken()).filter(token -> !token.isEmpty()))),
        deadline);
  }
}
