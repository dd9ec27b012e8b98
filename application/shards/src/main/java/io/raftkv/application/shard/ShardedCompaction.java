package io.raftkv.application.shard;

import io.raftkv.application.admission.CallerShards;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.shard.routing.AuthStatePropagator;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.routing.RetryBudget;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.application.store.GroupCompaction;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/**
 * Sends one caller's compactions and revision bumps to the groups. A revision does not say which
 * shard has counted it. So a shard that is {@linkplain CallerShards#isSetApart set apart} is
 * compacted only by its own user, by a revision that no other group has reached, or by {@link
 * #compactAll}.
 */
record ShardedCompaction(LocalReplicas groups, Caller caller) {
  CompletableFuture<WriteReply> run(KvRequest.PlainWrite request) {
    ShardMap map = groups.map();
    if (map.live().isEmpty() && caller.rights().role() == Role.ADMIN) {
      return LocalShard.first(groups).write(RequestContext.of(caller), request);
    }
    Shard own = new CallerShards(caller, map).ownShard();
    if (own != null) {
      return new RetryBudget(groups).repeatWhileMoved(request, () -> write(own, request));
    }
    if (caller.rights().role() != Role.ADMIN) { // its shard has just changed
      return CompletableFuture.completedFuture(request.denied(Denial.ROLE));
    }
    List<Shard> filled =
        map.live().stream().filter(shard -> shard.stage() != Shard.Stage.FILLING).toList();
    if (!(request instanceof KvRequest.Compact compact)) {
      return writeAll(
          filled, request, (one, other) -> isCompacted(one) && !isCompacted(other) ? other : one);
    }
    Predicate<Shard> isApart = shard -> CallerShards.isSetApart(shard, map);
    return writeAll(
            filled.stream().filter(isApart.negate()).toList(), request, ShardedCompaction::combined)
        .thenCompose(
            reply ->
                isAhead(reply)
                    ? compactSole(filled.stream().filter(isApart).toList(), compact, reply)
                    : CompletableFuture.completedFuture(reply));
  }

  /** Compacts every group. An admin with a shard of its own compacts only that shard. */
  CompletableFuture<WriteReply> compactAll(KvRequest.CompactAll request) {
    Shard own = new CallerShards(caller, groups.map()).ownShard();
    if (own != null) {
      return GroupCompaction.run(request, this::run, ShardLocator.ownGroup(own, groups)::submit);
    }
    // The first group goes first: this node then knows all shards that were made before.
    return GroupCompaction.run(
            request,
            compact -> LocalShard.first(groups).write(RequestContext.of(caller), compact),
            LocalShard.first(groups)::submit)
        .thenCompose(
            first -> {
              CompletableFuture<WriteReply> reply = CompletableFuture.completedFuture(first);
              for (Shard shard : groups.map().all()) {
                if (shard.stage() != Shard.Stage.FILLING && shard.epoch() > 0) {
                  reply =
                      reply.thenCombine(compactShard(shard, request), ShardedCompaction::combined);
                }
              }
              return reply;
            });
  }

  private CompletableFuture<WriteReply> compactShard(Shard shard, KvRequest.CompactAll request) {
    // A shard that has ended gets no changes of users, and may not know this admin.
    CompletableFuture<Boolean> knowsCaller =
        shard.isLive()
            ? CompletableFuture.completedFuture(true)
            : new AuthStatePropagator(groups).propagate(ShardLocator.ownGroup(shard, groups));
    return knowsCaller.thenCompose(
        _ ->
            GroupCompaction.run(
                request,
                compact -> write(shard, compact),
                ShardLocator.ownGroup(shard, groups)::submit));
  }

  /** Returns the reply for two groups. The failure of one group is a failure of the request. */
  static WriteReply combined(WriteReply one, WriteReply other) {
    if (!(one instanceof WriteReply.Applied)) {
      return one;
    }
    return !(other instanceof WriteReply.Applied) || !(isCompacted(one) || isAhead(other))
        ? other
        : one;
  }

  private CompletableFuture<WriteReply> write(Shard shard, KvRequest.PlainWrite request) {
    return ShardLocator.ownGroup(shard, groups).write(RequestContext.of(caller), request);
  }

  /** Sends the request to the first group and to the shards, and chooses one of the replies. */
  private CompletableFuture<WriteReply> writeAll(
      List<Shard> shards, KvRequest.PlainWrite request, BinaryOperator<WriteReply> choice) {
    CompletableFuture<WriteReply> reply =
        LocalShard.first(groups).write(RequestContext.of(caller), request);
    for (Shard shard : shards) {
      reply = reply.thenCombine(write(shard, request), choice);
    }
    return reply;
  }

  /** Compacts the shard that has reached the revision, if all others say that they have not. */
  private CompletableFuture<WriteReply> compactSole(
      List<Shard> shards, KvRequest.Compact request, WriteReply otherwise) {
    KvRequest.Scan nothing =
        new KvRequest.Scan(new PageQuery(List.of(), 0, false, 1, 0, ReadConsistency.LINEARIZABLE));
    CompletableFuture<List<Shard>> possible =
        CompletableFuture.completedFuture(new ArrayList<>(shards));
    for (Shard shard : shards) {
      possible =
          possible.thenCombine(
              ShardLocator.ownGroup(shard, groups).read(RequestContext.of(caller), nothing),
              (left, result) -> {
                if (result.reply() instanceof PageReply.Page page
                    && page.currentRevision() < request.revision()) {
                  left.remove(shard);
                }
                return left;
              });
    }
    return possible.thenCompose(
        left ->
            left.size() == 1
                ? write(left.getFirst(), request)
                : CompletableFuture.completedFuture(otherwise));
  }

  private static boolean isCompacted(WriteReply reply) {
    return reply instanceof WriteReply.Applied(Outcome.Compacted _);
  }

  /** Returns whether the revision is ahead of the group. */
  private static boolean isAhead(WriteReply reply) {
    return reply instanceof WriteReply.Applied(Outcome.RevisionNotReached _);
  }
}
