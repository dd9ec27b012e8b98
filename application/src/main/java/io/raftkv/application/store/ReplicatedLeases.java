package io.raftkv.application.store;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.lease.LeaseRenewalBatcher;
import io.raftkv.application.lease.LeaseRenewalBatcher.Reply;
import io.raftkv.application.port.Environment;
import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The leases of a {@link ReplicatedStore}. Leases are granted and revoked through the log. The
 * leader renews them without it.
 *
 * @param store the caller's view of the store
 * @param authContext the caller's rights; null if the caller needs none, as long as authentication
 *     is disabled
 * @param visible the keys that the caller may see
 */
record ReplicatedLeases(
    ReplicatedStore store,
    StateMachine machine,
    LeaseRenewalBatcher batcher,
    Environment environment,
    @Nullable AuthContext authContext,
    KeyRanges visible)
    implements Leases {

  @Override
  public Leases within(KeyRanges narrower) {
    return new ReplicatedLeases(
        store, machine, batcher, environment, authContext, visible.and(narrower));
  }

  @Override
  public CompletableFuture<LeaseReply<Boolean>> hasOnly(long id, KeyRanges keys) {
    return whenFresh(
        () -> {
          boolean all =
              id == ANY_ID
                  ? machine.leases().all().stream().allMatch(lease -> areIn(keys, lease.id()))
                  : areIn(keys, id);
          return CompletableFuture.completedFuture(new LeaseReply.Done<>(all));
        });
  }

  private boolean areIn(KeyRanges keys, long lease) {
    return machine.leases().firstKeyOutside(lease, keys) == null;
  }

  @Override
  public CompletableFuture<LeaseReply<Held>> grant(Duration timeToLive, long id) {
    long lease = id == ANY_ID ? 1 + environment.secureRandom().nextLong(Long.MAX_VALUE - 1) : id;
    Duration granted = bounded(timeToLive);
    return submitGrant(lease, granted.toMillis(), owner())
        .thenApply(
            reply ->
                reply instanceof WriteReply.Applied(Outcome.LeaseGranted _)
                    ? new LeaseReply.Done<>(new Held(lease, granted, granted))
                    : new LeaseReply.Failed<>(reply));
  }

  /** Grants the lease without a holder while a member of the cluster is too old to know holders. */
  private CompletableFuture<WriteReply> submitGrant(
      long id, long millis, @Nullable LeaseOwner owner) {
    return store
        .submit(new Command.GrantLease(id, millis, owner), null)
        .thenCompose(
            reply ->
                owner instanceof LeaseOwner(Key root, UUID holder)
                        && root == null
                        && holder != null
                        && reply.equals(new WriteReply.Refused(Refusal.UPGRADING))
                    ? submitGrant(id, millis, sharedOwner())
                    : CompletableFuture.completedFuture(reply));
  }

  /** Returns the owner of new leases. */
  private @Nullable LeaseOwner owner() {
    User user = authContext == null ? null : machine.authState().user(authContext.actor().userId());
    return user == null || (user.scope().root() == null && sharesLeases())
        ? sharedOwner()
        : LeaseOwner.of(user.id(), user.scope());
  }

  /** Returns whether etcd's rules hold, or a member cannot store the holder of a lease. */
  private boolean sharesLeases() {
    return machine.authState().authEnabled() != null
        || store.commonFormat() < BatchFormat.THIRTEENTH;
  }

  /** Returns all users without a root. A store without roots names none, and keeps its format. */
  private @Nullable LeaseOwner sharedOwner() {
    return machine.authState().hasRoots() ? LeaseOwner.NO_ROOT : null;
  }

  private @Nullable Key root() {
    return authContext == null ? null : machine.authState().rootOf(authContext.actor().userId());
  }

  /** Returns the nearest time to live that a lease can have, in whole milliseconds. */
  private static Duration bounded(Duration timeToLive) {
    if (timeToLive.compareTo(TIME_TO_LIVE_MIN) < 0) {
      return TIME_TO_LIVE_MIN;
    }
    return timeToLive.compareTo(TIME_TO_LIVE_MAX) > 0
        ? TIME_TO_LIVE_MAX
        : Duration.ofMillis(timeToLive.plusNanos(999_999).toMillis());
  }

  @Override
  public CompletableFuture<LeaseReply<Ended>> revoke(long id) {
    return store
        .submit(new Command.RevokeLease(id), null)
        .thenApply(
            reply ->
                reply instanceof WriteReply.Applied(Outcome.LeasesEnded ended)
                    ? new LeaseReply.Done<>(new Ended(ended.revision(), ended.keys()))
                    : new LeaseReply.Failed<>(reply));
  }

  @Override
  public CompletableFuture<LeaseReply<Held>> renew(long id) {
    if (!store.isOpen()) {
      return refused(Refusal.RECOVERING);
    }
    return authContext == null ? renewIfAllowed(id) : renew(id, authContext.authRevision());
  }

  private CompletableFuture<LeaseReply<Held>> renew(long id, long authRevision) {
    return batcher
        .renew(id, authRevision)
        .thenCompose(
            reply ->
                reply instanceof Reply.AccessChanged
                    ? whenFresh(() -> renewIfAllowed(id))
                    : held(id, reply));
  }

  /**
   * Renews the lease by the auth state of this node. The leader renews nothing if its auth state is
   * newer; then this node catches up and comes here again. A user who was authorized by an older
   * auth state is denied, since its keys must be checked again.
   */
  private CompletableFuture<LeaseReply<Held>> renewIfAllowed(long id) {
    AuthState authState = machine.authState();
    long revision = authState.revision(); // read first: a concurrent change is checked again
    if (authContext == null) {
      return authState.isAuthEnabled()
          ? failed(new WriteReply.Denied(Denial.NO_CREDENTIAL))
          : renew(id, revision);
    }
    return authContext.authRevision() == revision
        ? renew(id, revision)
        : failed(new WriteReply.Denied(Denial.SCOPE));
  }

  /** Returns the lease if the leader knows it, with the time to live that this node knows. */
  private CompletableFuture<LeaseReply<Held>> held(long id, Reply reply) {
    return switch (reply) {
      case Reply.Remaining left -> {
        Lease lease = machine.leases().get(id);
        yield lease == null
            ? whenFresh(() -> heldBySelf(id, left)) // this node may not have applied the grant yet
            : heldBySelf(id, left);
      }
      case Reply.Gone _ -> notFound();
      case Reply.Refused(Refusal why) -> refused(why);
      case Reply.AccessChanged _ -> refused(Refusal.NO_LEADER);
    };
  }

  private CompletableFuture<LeaseReply<Held>> heldBySelf(long id, Reply.Remaining left) {
    Lease lease = machine.leases().get(id);
    return lease == null
        ? notFound()
        : CompletableFuture.completedFuture(
            new LeaseReply.Done<>(
                new Held(
                    id,
                    Duration.ofMillis(lease.timeToLiveMillis()),
                    left.time(),
                    left.revision())));
  }

  @Override
  public CompletableFuture<LeaseReply<LeaseDetails>> show(long id, int keysAtMost) {
    return whenFresh(
        () -> {
          List<Key> keys = keysAtMost == 0 ? List.of() : keys(id, keysAtMost + 1L);
          boolean hasMore = keysAtMost > 0 && keys.size() > keysAtMost;
          List<Key> shown = hasMore ? keys.subList(0, keysAtMost) : keys;
          return batcher
              .remaining(id)
              .thenCompose(reply -> held(id, reply))
              .thenApply(
                  reply ->
                      switch (reply) {
                        case LeaseReply.Done<Held>(Held lease) ->
                            new LeaseReply.Done<>(new LeaseDetails(lease, shown, hasMore));
                        case LeaseReply.Failed<Held>(WriteReply why) ->
                            new LeaseReply.Failed<>(why);
                      });
        });
  }

  private List<Key> keys(long lease, long atMost) {
    List<Key> keys = new ArrayList<>();
    for (Key key : machine.leases().keys(lease)) {
      if (keys.size() == atMost) {
        break;
      }
      if (visible.contains(key)) {
        keys.add(key);
      }
    }
    return keys;
  }

  @Override
  public CompletableFuture<LeaseReply<Page>> list(long after, int limit) {
    return whenFresh(
        () -> {
          List<CompletableFuture<LeaseReply<Held>>> page = new ArrayList<>();
          boolean hasMore = false;
          long last = after;
          Key root = root();
          for (Lease lease : machine.leases().after(after)) {
            if (!isVisible(lease, root)) {
              continue;
            }
            if (page.size() == limit) {
              hasMore = true;
              break;
            }
            last = lease.id();
            page.add(batcher.remaining(lease.id()).thenCompose(reply -> held(lease.id(), reply)));
          }
          boolean more = hasMore;
          long end = last;
          return CompletableFuture.allOf(page.toArray(CompletableFuture[]::new))
              .thenApply(_ -> page(page, more))
              .thenCompose(
                  reply -> // without a lease, callers could not ask for the next page
                  reply instanceof LeaseReply.Done<Page>(Page found)
                              && found.hasMore()
                              && found.leases().isEmpty()
                          ? list(end, limit)
                          : CompletableFuture.completedFuture(reply));
        });
  }

  /** Returns the leases that still exist. */
  private static LeaseReply<Page> page(
      List<CompletableFuture<LeaseReply<Held>>> replies, boolean hasMore) {
    List<Held> leases = new ArrayList<>();
    for (CompletableFuture<LeaseReply<Held>> reply : replies) {
      switch (reply.join()) {
        case LeaseReply.Done<Held>(Held lease) -> leases.add(lease);
        case LeaseReply.Failed<Held>(WriteReply.Applied _) -> {} // it has ended meanwhile
        case LeaseReply.Failed<Held>(WriteReply why) -> {
          return new LeaseReply.Failed<>(why);
        }
      }
    }
    return new LeaseReply.Done<>(new Page(leases, hasMore));
  }

  /**
   * Returns whether to list the lease. Without an owner, only its keys show that it belongs to a
   * root. This group cannot see keys in shards, so it leaves those leases to the authorizing
   * decorator.
   */
  private boolean isVisible(Lease lease, @Nullable Key root) {
    LeaseOwner owner = lease.owner();
    if (owner != null && !owner.admits(root, visible)) {
      return false;
    }
    if (visible.isAll()) {
      return true;
    }
    boolean hasKeys = false;
    for (Key key : machine.leases().keys(lease.id())) {
      if (visible.contains(key)) {
        return true;
      }
      hasKeys = true;
    }
    return (owner == null && root != null)
        ? !machine.ownership().leaseShards().of(lease.id()).isEmpty()
        : !hasKeys;
  }

  /** Runs the request once this node has applied everything that was acknowledged before. */
  private <T> CompletableFuture<LeaseReply<T>> whenFresh(
      Supplier<CompletableFuture<LeaseReply<T>>> request) {
    return store
        .whenReadable(ReadConsistency.LINEARIZABLE)
        .thenCompose(
            reached -> reached.refusal() == null ? request.get() : refused(reached.refusal()));
  }

  private static <T> CompletableFuture<LeaseReply<T>> notFound() {
    return failed(new WriteReply.Applied(new Outcome.LeaseNotFound()));
  }

  private static <T> CompletableFuture<LeaseReply<T>> refused(Refusal why) {
    return failed(new WriteReply.Refused(why));
  }

  private static <T> CompletableFuture<LeaseReply<T>> failed(WriteReply why) {
    return CompletableFuture.completedFuture(new LeaseReply.Failed<>(why));
  }
}
