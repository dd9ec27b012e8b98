package io.raftkv.application.shard;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.shard.routing.LeaseCopies;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.RetryBudget;
import io.raftkv.application.shard.routing.ShardHandle;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.lease.Lease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leases of a sharded store: those of the first group, with the keys that are attached to their
 * copies in shards.
 */
record ShardedLeases(LocalReplicas groups, Caller caller, KeyRanges visible) implements Leases {

  private Leases first() {
    return groups.first().store().forCaller(caller).leases().within(visible);
  }

  @Override
  public CompletableFuture<LeaseReply<Held>> grant(Duration timeToLive, long id) {
    return first().grant(timeToLive, id);
  }

  @Override
  public CompletableFuture<LeaseReply<Held>> renew(long id) {
    return first().renew(id);
  }

  /**
   * Ends the lease and its copies. The first group authorizes the caller only by the keys that it
   * has itself, so the others are authorized here. A caller with outdated rights is denied, and may
   * try again.
   */
  @Override
  public CompletableFuture<LeaseReply<Ended>> revoke(long id) {
    // This node may not have heard of a new lease yet.
    return groups
        .cluster()
        .readGate()
        .whenCurrent(
            () -> revoke(id, groups.cluster().leases().get(id)),
            why -> new LeaseReply.Failed<>(new WriteReply.Refused(why)));
  }

  private CompletableFuture<LeaseReply<Ended>> revoke(long id, @Nullable Lease lease) {
    if (caller instanceof Caller.Known
        && caller.authRevision() < groups.cluster().auth().revision()) {
      return CompletableFuture.completedFuture(
          new LeaseReply.Failed<>(new WriteReply.Denied(Denial.SCOPE)));
    }
    List<ShardHandle> holders = new LeaseCopies(groups).holders(id);
    return hasOnly(id, caller.rights().writable())
        .thenCompose(
            reply ->
                switch (reply) {
                  case LeaseReply.Done<Boolean>(Boolean all) ->
                      all
                          ? revokeOnceFree(id)
                          : CompletableFuture.completedFuture(
                              new LeaseReply.Failed<>(new WriteReply.Denied(Denial.SCOPE)));
                  case LeaseReply.Failed<Boolean>(WriteReply why) ->
                      CompletableFuture.completedFuture(new LeaseReply.Failed<>(why));
                })
        .thenCompose(
            reply ->
                lease != null && reply instanceof LeaseReply.Done<Ended>(Ended ended)
                    ? LeaseCopies.end(lease, holders)
                        .thenApply(
                            keys ->
                                new LeaseReply.Done<>(
                                    new Ended(ended.revision(), ended.keys() + keys)))
                    : CompletableFuture.completedFuture(reply));
  }

  /** Ends the lease in the first group, as soon as no transaction has an intent on its keys. */
  private CompletableFuture<LeaseReply<Ended>> revokeOnceFree(long id) {
    return new RetryBudget(groups)
        .repeat(
            () -> first().revoke(id),
            reply ->
                reply instanceof LeaseReply.Failed<Ended>(WriteReply.Refused(Refusal why))
                    && why == Refusal.MOVED);
  }

  @Override
  public CompletableFuture<LeaseReply<LeaseDetails>> show(long id, int keysAtMost) {
    CompletableFuture<LeaseReply<LeaseDetails>> shown = first().show(id, keysAtMost);
    return keysAtMost == 0
        ? shown
        : shown.thenCombine(
            shown.thenCompose(_ -> listLeaseKeys(id, visible, keysAtMost + 1)),
            (reply, others) -> {
              if (!(reply instanceof LeaseReply.Done<LeaseDetails>(LeaseDetails here))) {
                return reply;
              }
              return others.refusal() == null
                  ? new LeaseReply.Done<>(withOthers(here, others.keys(), keysAtMost))
                  : new LeaseReply.Failed<>(new WriteReply.Refused(others.refusal()));
            });
  }

  private static LeaseDetails withOthers(LeaseDetails shown, List<Key> others, int keysAtMost) {
    List<Key> keys =
        Stream.concat(shown.keys().stream(), others.stream()).distinct().sorted().toList();
    boolean hasMore = shown.hasMoreKeys() || keys.size() > keysAtMost;
    return new LeaseDetails(
        shown.lease(), keys.subList(0, Math.min(keys.size(), keysAtMost)), hasMore);
  }

  /**
   * Returns keys of the lease in all shards. This node must have caught up with the first group.
   */
  private CompletableFuture<ShardResponse.Keys> listLeaseKeys(
      long id, KeyRanges within, int keysAtMost) {
    CompletableFuture<ShardResponse.Keys> all =
        CompletableFuture.completedFuture(new ShardResponse.Keys(List.of(), null));
    for (ShardHandle handle : new LeaseCopies(groups).holders(id)) {
      all =
          all.thenCombine(
              handle.listLeaseKeys(id, within, keysAtMost),
              (before, more) ->
                  new ShardResponse.Keys(
                      Stream.concat(before.keys().stream(), more.keys().stream()).toList(),
                      before.refusal() == null ? more.refusal() : before.refusal()));
    }
    return all;
  }

  @Override
  public CompletableFuture<LeaseReply<Page>> list(long after, int limit) {
    return first().list(after, limit);
  }

  @Override
  public Leases within(KeyRanges narrower) {
    return new ShardedLeases(groups, caller, visible.and(narrower));
  }

  @Override
  public CompletableFuture<LeaseReply<Boolean>> hasOnly(long id, KeyRanges keys) {
    KeyRanges outside = keys.complement();
    CompletableFuture<LeaseReply<Boolean>> here = first().hasOnly(id, keys);
    return outside.isEmpty()
        ? here
        : here.thenCombine(
            here.thenCompose(_ -> listLeaseKeys(id, outside, 1)),
            (reply, others) -> {
              if (others.refusal() != null) {
                return new LeaseReply.Failed<>(new WriteReply.Refused(others.refusal()));
              }
              return reply instanceof LeaseReply.Done<Boolean>(Boolean all)
                  ? new LeaseReply.Done<>(all && others.keys().isEmpty())
                  : reply;
            });
  }
}
