package io.raftkv.application.access;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.domain.access.AccessPolicy;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The leases as one caller may see them. Granting, renewing and revoking need the right to write;
 * the state machine also checks the keys of a revoked lease. Reads are authorized again afterwards,
 * as in an {@link AuthorizingStore}.
 *
 * @param leases the leases with all keys
 * @param visible the keys to show, if the caller may see them
 */
record AuthorizingLeases(Leases leases, Caller caller, UserAuth access, KeyRanges visible)
    implements Leases {

  @Override
  public Leases within(KeyRanges narrower) {
    return new AuthorizingLeases(leases, caller, access, visible.and(narrower));
  }

  @Override
  public CompletableFuture<LeaseReply<Held>> grant(Duration timeToLive, long id) {
    Key root = caller.root();
    return write(
        () -> root == null ? leases.grant(timeToLive, id) : grantInQuota(root, timeToLive, id),
        now -> now.grant(timeToLive, id));
  }

  private CompletableFuture<LeaseReply<Held>> grantInQuota(Key root, Duration timeToLive, long id) {
    TenantQuotas tenants = access.tenants();
    return tenants.beginGrant(root)
        ? leases.grant(timeToLive, id).whenComplete((_, _) -> tenants.endGrant(root))
        : CompletableFuture.completedFuture(
            new LeaseReply.Failed<>(new WriteReply.Refused(Refusal.OVER_QUOTA)));
  }

  /** Renews a lease if the caller may change all its keys, since their lives depend on it. */
  @Override
  public CompletableFuture<LeaseReply<Held>> renew(long id) {
    return write(
        () -> unless(leaseAccess().rejectionToUse(id), () -> leases.renew(id)),
        now -> now.renew(id));
  }

  @Override
  public CompletableFuture<LeaseReply<Ended>> revoke(long id) {
    return write(
        () -> unless(leaseAccess().rejectionToUse(id), () -> leases.revoke(id)),
        now -> now.revoke(id));
  }

  private LeaseAccess leaseAccess() {
    return new LeaseAccess(leases, caller, access.tenants(), access.random());
  }

  private static <T> CompletableFuture<LeaseReply<T>> unless(
      CompletableFuture<@Nullable WriteReply> rejection,
      Supplier<CompletableFuture<LeaseReply<T>>> request) {
    return rejection.thenCompose(
        why ->
            why == null
                ? request.get()
                : CompletableFuture.completedFuture(new LeaseReply.Failed<>(why)));
  }

  /**
   * Sends a request that needs the right to write. The store denies it if it knows a newer auth
   * state than the one by which the lease's keys were checked here. It is then made again.
   */
  private <T> CompletableFuture<LeaseReply<T>> write(
      Supplier<CompletableFuture<LeaseReply<T>>> request,
      Function<Leases, CompletableFuture<LeaseReply<T>>> again) {
    return AccessPolicy.decide(caller.rights(), Action.WRITE_KEYS)
            instanceof Decision.Denied(Denial why)
        ? CompletableFuture.completedFuture(denied(Action.WRITE_KEYS, why))
        : request
            .get()
            .thenCompose(
                reply ->
                    reply instanceof LeaseReply.Failed<T>(WriteReply.Denied(Denial why))
                        ? afterDenial(why, again)
                        : CompletableFuture.completedFuture(reply));
  }

  private <T> CompletableFuture<LeaseReply<T>> afterDenial(
      Denial why, Function<Leases, CompletableFuture<LeaseReply<T>>> again) {
    if (access.callers().isCurrent(caller)) {
      return CompletableFuture.completedFuture(denied(Action.WRITE_KEYS, why));
    }
    return switch (access.callers().refreshed(caller)) {
      case CallerRevalidator.Refreshed.Rejected(Denial gone) ->
          CompletableFuture.completedFuture(denied(Action.WRITE_KEYS, gone));
      case CallerRevalidator.Refreshed.Valid(Caller now) ->
          again.apply(access.authorizing(now).leases().within(visible));
    };
  }

  @Override
  public CompletableFuture<LeaseReply<LeaseDetails>> show(long id, int keysAtMost) {
    return read(now -> unless(now.rejectionToRead(id), () -> now.shown().show(id, keysAtMost)));
  }

  @Override
  public CompletableFuture<LeaseReply<Page>> list(long after, int limit) {
    return read(now -> now.page(after, limit));
  }

  private CompletableFuture<LeaseReply<Page>> page(long after, int limit) {
    return shown()
        .list(after, limit)
        .thenCompose(
            reply ->
                caller.root() != null && reply instanceof LeaseReply.Done<Page>(Page page)
                    ? ofRoot(page, limit)
                    : CompletableFuture.completedFuture(reply));
  }

  /** Removes the leases of other roots from the page. Takes the next page if none remains. */
  private CompletableFuture<LeaseReply<Page>> ofRoot(Page page, int limit) {
    List<CompletableFuture<@Nullable WriteReply>> rejections = new ArrayList<>();
    page.leases().forEach(lease -> rejections.add(leaseAccess().rejectionToList(lease.id())));
    return CompletableFuture.allOf(rejections.toArray(CompletableFuture[]::new))
        .thenCompose(
            _ -> {
              List<Held> own = new ArrayList<>();
              for (int i = 0; i < rejections.size(); i++) {
                WriteReply why = rejections.get(i).join();
                if (why == null) {
                  own.add(page.leases().get(i));
                } else if (!LeaseAccess.isNotFound(why)) {
                  return CompletableFuture.completedFuture(new LeaseReply.Failed<>(why));
                }
              }
              return own.isEmpty() && page.hasMore()
                  ? page(page.leases().getLast().id(), limit)
                  : CompletableFuture.completedFuture(
                      new LeaseReply.Done<>(new Page(own, page.hasMore())));
            });
  }

  @Override
  public CompletableFuture<LeaseReply<Boolean>> hasOnly(long id, KeyRanges keys) {
    return read(now -> now.hasOnlyOwn(id, keys));
  }

  /** Responds without revealing anything about the leases of other roots. */
  private CompletableFuture<LeaseReply<Boolean>> hasOnlyOwn(long id, KeyRanges keys) {
    if (id == ANY_ID) {
      return leases.hasOnly(id, keys.or(leaseAccess().below().complement()));
    }
    return unless(rejectionToRead(id), () -> leases.hasOnly(id, keys))
        .thenApply(
            reply ->
                reply instanceof LeaseReply.Failed<Boolean>(WriteReply why)
                        && LeaseAccess.isNotFound(why)
                    ? new LeaseReply.Done<>(true)
                    : reply);
  }

  private CompletableFuture<@Nullable WriteReply> rejectionToRead(long id) {
    return leaseAccess().rejectionToFind(id, caller.rights().readable());
  }

  private Leases shown() {
    return leases.within(visible.and(caller.rights().readable()));
  }

  /** Reads again if the auth state has changed, because the first result may show too much. */
  private <T> CompletableFuture<LeaseReply<T>> read(
      Function<AuthorizingLeases, CompletableFuture<LeaseReply<T>>> request) {
    if (AccessPolicy.decide(caller.rights(), Action.READ_KEYS)
        instanceof Decision.Denied(Denial why)) {
      return CompletableFuture.completedFuture(denied(Action.READ_KEYS, why));
    }
    return request
        .apply(this)
        .thenCompose(
            reply ->
                access.callers().isCurrent(caller)
                    ? CompletableFuture.completedFuture(reply)
                    : switch (access.callers().refreshed(caller)) {
                      case CallerRevalidator.Refreshed.Rejected(Denial gone) ->
                          CompletableFuture.completedFuture(denied(Action.READ_KEYS, gone));
                      case CallerRevalidator.Refreshed.Valid(Caller now) ->
                          new AuthorizingLeases(leases, now, access, visible).read(request);
                    });
  }

  private <T> LeaseReply<T> denied(Action action, Denial why) {
    access.audit().denied(caller, Auditor.word(action), "", why);
    return new LeaseReply.Failed<>(new WriteReply.Denied(why));
  }
}
