package io.raftkv.application.shard;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.PageQuery;
import io.raftkv.application.api.PageReply;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.edge.Tenancy;
import io.raftkv.application.visit.Sender;
import io.raftkv.application.visit.StoreCall;
import io.raftkv.application.visit.VisitReply;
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
 * The requests of one caller that drop history. A revision does not say which shard has counted it.
 * So a shard that is {@linkplain Tenancy#isSetApart set apart} is compacted only by its own user,
 * or by a revision that no other group has reached.
 */
record Compactions(ShardGroups groups, Caller caller) {
  CompletableFuture<VisitReply> run(StoreCall.Write call) {
    ShardMap map = groups.map();
    if (map.live().isEmpty() && caller.rights().role() == Role.ADMIN) {
      return LocalPlace.first(groups).write(Sender.of(caller), call);
    }
    Shard own = new Tenancy(caller, map).ownShard();
    if (own != null) {
      return new Patience(groups).untilFound(() -> write(own, call));
    }
    if (caller.rights().role() != Role.ADMIN) { // its shard has just changed
      return CompletableFuture.completedFuture(call.failed(new WriteReply.Denied(Denial.ROLE)));
    }
    List<Shard> filled =
        map.live().stream().filter(shard -> shard.stage() != Shard.Stage.FILLING).toList();
    if (!(call instanceof StoreCall.Compact compact)) {
      return writeAll(
          filled, call, (one, other) -> isCompacted(one) && !isCompacted(other) ? other : one);
    }
    Predicate<Shard> isApart = shard -> Tenancy.isSetApart(shard, map);
    return writeAll(
            filled.stream().filter(isApart.negate()).toList(),
            call,
            (one, other) -> !isCompacted(one) && !isAhead(other) ? other : one)
        .thenCompose(
            reply ->
                isAhead(reply)
                    ? compactSole(filled.stream().filter(isApart).toList(), compact, reply)
                    : CompletableFuture.completedFuture(reply));
  }

  private CompletableFuture<VisitReply> write(Shard shard, StoreCall.Write call) {
    return Part.own(shard, groups).write(Sender.of(caller), call);
  }

  /** Sends the call to the first group and to the shards, and chooses one of the replies. */
  private CompletableFuture<VisitReply> writeAll(
      List<Shard> shards, StoreCall.Write call, BinaryOperator<VisitReply> choice) {
    CompletableFuture<VisitReply> reply = LocalPlace.first(groups).write(Sender.of(caller), call);
    for (Shard shard : shards) {
      reply = reply.thenCombine(write(shard, call), choice);
    }
    return reply;
  }

  /** Compacts the shard that has reached the revision, if all others say that they have not. */
  private CompletableFuture<VisitReply> compactSole(
      List<Shard> shards, StoreCall.Compact call, VisitReply otherwise) {
    StoreCall.Scan nothing =
        new StoreCall.Scan(new PageQuery(List.of(), 0, false, 1, 0, ReadConsistency.LINEARIZABLE));
    CompletableFuture<List<Shard>> possible =
        CompletableFuture.completedFuture(new ArrayList<>(shards));
    for (Shard shard : shards) {
      possible =
          possible.thenCombine(
              Part.own(shard, groups).read(Sender.of(caller), nothing),
              (left, reply) -> {
                if (reply instanceof VisitReply.Listed(PageReply.Page page, _)
                    && page.currentRevision() < call.revision()) {
                  left.remove(shard);
                }
                return left;
              });
    }
    return possible.thenCompose(
        left ->
            left.size() == 1
                ? write(left.getFirst(), call)
                : CompletableFuture.completedFuture(otherwise));
  }

  private static boolean isCompacted(VisitReply reply) {
    return reply instanceof VisitReply.Written(WriteReply.Applied(Outcome.Compacted _));
  }

  /** Returns whether the revision is ahead of the group. */
  private static boolean isAhead(VisitReply reply) {
    return reply instanceof VisitReply.Written(WriteReply.Applied(Outcome.RevisionNotReached _));
  }
}
