package io.raftkv.application.shard;

import io.raftkv.application.api.KvRequest;
import io.raftkv.application.api.OrderedTxnReply;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.service.TxnReplies;
import io.raftkv.application.visit.RequestContext;
import io.raftkv.application.visit.ShardResponse;
import io.raftkv.domain.command.Fence;
import io.raftkv.domain.command.Outcome;
import java.util.concurrent.CompletableFuture;

/**
 * The writes of one sender, on their way to the groups that serve their keys.
 *
 * <p>A client may repeat a write that was applied before the keys moved, and only the group of that
 * time remembers it. So all groups that had the keys lately are asked first: what a group has not
 * applied before it gave a key away, it never will. This node's table may lack such groups. The
 * holder then knows of a later move than the table, and refuses the write until the table has it.
 * The same {@link Fence} stops a write that was held up while its keys left and returned.
 */
record WriteRouter(LocalReplicas groups, RequestContext sender, TransactionCounts counts) {
  /** Sends the write, and waits for its keys if they move or are claimed. */
  CompletableFuture<ShardResponse> run(KvRequest.Write call) {
    return new RetryBudget(groups).untilFound(() -> attempt(call));
  }

  /** Sends the write once. */
  CompletableFuture<ShardResponse> attempt(KvRequest.Write call) {
    long nextAttempt = WriteRoute.nextAttempt(groups);
    if (groups.map().all().isEmpty()) {
      return LocalShard.first(groups).write(sender, call, nextAttempt);
    }
    OrderedTxnReply.Fault fault =
        call instanceof KvRequest.OrderedTxn(var transaction, _)
            ? TxnReplies.fault(transaction)
            : null;
    if (fault != null) {
      return CompletableFuture.completedFuture(
          new ShardResponse.RanOrdered(new OrderedTxnReply.Invalid(fault)));
    }
    return WriteRoute.of(KvRequests.ranges(call), groups).thenCompose(route -> along(route, call));
  }

  private CompletableFuture<ShardResponse> along(WriteRoute route, KvRequest.Write call) {
    if (route.refusal() != null) {
      return CompletableFuture.completedFuture(call.refused(route.refusal()));
    }
    if (route.holders().size() > 1) {
      return call instanceof KvRequest.DeleteRange(var deletion, _) && deletion.atOnceKeys() == 0
          ? CompletableFuture.completedFuture(call.refused(Refusal.MOVED)) // to be parted anew
          : new TwoPhaseCommit(this, route, call).run();
    }
    long holder = route.holders().keySet().iterator().next();
    return recall(route, call)
        .thenCompose(
            known -> {
              ShardResponse answer = KvRequests.recalled(call, known);
              return answer == null
                  ? ShardLocator.byId(holder, groups).write(sender, call, route.nextAttempt())
                  : CompletableFuture.completedFuture(answer);
            })
        .thenApply(
            reply ->
                reply.refusal() == Refusal.STORE_FULL
                    ? call.refused(groups.distant().survey().whyFull(holder))
                    : reply);
  }

  /** Asks the former groups about the write, and about the deletion of which it is a part. */
  private CompletableFuture<ShardResponse.StoredOutcome> recall(
      WriteRoute route, KvRequest.Write call) {
    CompletableFuture<ShardResponse.StoredOutcome> own = route.recall(groups, sender, call.id());
    if (!(call instanceof KvRequest.DeleteRange(var deletion, _))) {
      return own;
    }
    return route
        .recall(groups, sender, deletion.partOf())
        .thenCombine(
            own,
            (whole, part) -> {
              if (whole.outcome() instanceof Outcome.RangeDeleted) {
                return new ShardResponse.StoredOutcome(
                    null, Refusal.MOVED); // as the holder would answer
              }
              return whole.outcome() == null && whole.refusal() == null ? part : whole;
            });
  }
}
