package io.raftkv.application.access;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.lease.MissingLeases;
import io.raftkv.application.namespace.Namespace;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.lease.Lease;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which leases exist for a caller. The lease of another root is treated like a lease that
 * does not exist.
 *
 * <p>A caller with limited rights reaches the lease of another holder only through its keys. So a
 * lease without keys is safe from other users, and from later tenants of its root.
 *
 * <p>A lease may have no owner: it was granted without credentials, or before version 2.0.0 in a
 * store without roots. All users without a root share such a lease.
 *
 * @param leases the leases with all keys
 */
record LeaseAccess(Leases leases, Caller caller, TenantQuotas tenants, RandomGenerator random) {
  private static final WriteReply NOT_FOUND = new WriteReply.Applied(new Outcome.LeaseNotFound());
  private static final WriteReply FOREIGN = new WriteReply.Denied(Denial.OWNER);

  /** Returns whether the caller may access every lease, given the keys that it is allowed. */
  boolean reachesAll(KeyRanges allowed) {
    return caller.root() == null && allowed.isAll();
  }

  /** Returns null if the lease exists for the caller; otherwise the reply to its request. */
  CompletableFuture<@Nullable WriteReply> rejectionToFind(long id, KeyRanges allowed) {
    return rejection(id, allowed, KeyRanges.ALL);
  }

  /**
   * Works as {@link #rejectionToFind}. The caller must also be allowed to change all keys of the
   * lease, and must be its holder if it has none.
   */
  CompletableFuture<@Nullable WriteReply> rejectionToUse(long id) {
    KeyRanges writable = caller.rights().writable();
    return rejection(id, writable, writable)
        .thenCompose(
            why ->
                why != null || reachesAll(writable) || isHolder(tenants.lease(id))
                    ? CompletableFuture.completedFuture(why)
                    : ifHasOnly(
                        id,
                        KeyRanges.NONE,
                        isEmpty -> CompletableFuture.completedFuture(isEmpty ? FOREIGN : null)));
  }

  private boolean isHolder(@Nullable Lease lease) {
    return lease != null
        && caller instanceof Caller.Known known
        && Objects.requireNonNullElse(lease.owner(), LeaseOwner.NO_ROOT)
            .isHeldBy(known.principal());
  }

  private CompletableFuture<@Nullable WriteReply> rejection(
      long id, KeyRanges allowed, KeyRanges required) {
    if (reachesAll(allowed)) {
      return CompletableFuture.completedFuture(null);
    }
    // The request also lets this node catch up, so that it knows the lease and its owner.
    return ifHasOnly(
        id,
        required,
        all ->
            hidden(id, allowed)
                .thenApply(why -> why != null || all ? why : new WriteReply.Denied(Denial.SCOPE)));
  }

  private CompletableFuture<@Nullable WriteReply> hidden(long id, KeyRanges allowed) {
    Lease lease = tenants.lease(id);
    return lease == null || (lease.owner() != null && !lease.owner().admits(caller.root(), allowed))
        ? notFoundIf(true)
        : rejectionToList(id);
  }

  /** Returns null if the lease belongs on the caller's list, which its group has made. */
  CompletableFuture<@Nullable WriteReply> rejectionToList(long id) {
    return caller.root() == null || isHolder(tenants.lease(id))
        ? notFoundIf(false)
        : ifHasOnly(id, below().complement(), LeaseAccess::notFoundIf);
  }

  /** Returns the keys below the caller's root; all keys if it has none. */
  KeyRanges below() {
    return Namespace.of(caller.root()).below();
  }

  private CompletableFuture<@Nullable WriteReply> ifHasOnly(
      long id, KeyRanges keys, Function<Boolean, CompletableFuture<@Nullable WriteReply>> hasOnly) {
    return leases
        .hasOnly(id, keys)
        .thenCompose(
            reply ->
                switch (reply) {
                  case LeaseReply.Done<Boolean>(Boolean all) -> hasOnly.apply(all);
                  case LeaseReply.Failed<Boolean>(WriteReply why) ->
                      CompletableFuture.completedFuture(why);
                });
  }

  private static CompletableFuture<@Nullable WriteReply> notFoundIf(boolean isHidden) {
    return CompletableFuture.completedFuture(isHidden ? NOT_FOUND : null);
  }

  static boolean isNotFound(@Nullable WriteReply rejection) {
    return NOT_FOUND.equals(rejection);
  }

  /**
   * Sends a write that attaches keys to leases, unless a lease has a key that the caller may not
   * change. With one key more, such a lease could no longer be renewed or revoked by its owner.
   *
   * <p>The state machine produces the outcome for leases that do not exist for the caller, because
   * the write may be a retry, or name them in a list that does not run.
   */
  <T> CompletableFuture<T> attach(
      Stream<Long> ids,
      Function<MissingLeases, CompletableFuture<T>> write,
      Function<WriteReply, T> failed) {
    if (reachesAll(caller.rights().writable())) {
      return write.apply(new MissingLeases(Set.of(), random));
    }
    Set<Long> missing = new HashSet<>(); // each request waits for the response to the one before
    CompletableFuture<@Nullable WriteReply> rejection = CompletableFuture.completedFuture(null);
    for (long id : ids.distinct().toList()) {
      rejection =
          rejection.thenCompose(
              before ->
                  before != null
                      ? CompletableFuture.completedFuture(before)
                      : rejectionToUse(id)
                          .thenApply(why -> isNotFound(why) && missing.add(id) ? null : why));
    }
    return rejection.thenCompose(
        found ->
            found == null
                ? write.apply(new MissingLeases(missing, random))
                : CompletableFuture.completedFuture(failed.apply(found)));
  }
}
