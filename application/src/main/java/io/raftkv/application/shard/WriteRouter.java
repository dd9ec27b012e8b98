package io.raftkv.application.shard;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.routing.RetryBudget;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.routing.WriteRoute;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.txn.KvRequests;
import io.raftkv.application.shard.txn.TransactionCounts;
import io.raftkv.application.shard.txn.TwoPhaseCommit;
import io.raftkv.application.txn.TxnReplies;
import io.raftkv.domain.command.Fence;
import io.raftkv.domain.command.KeyAccess;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.KeyRange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Routes one caller's writes to the groups that serve their keys, and retries while the keys are
 * unavailable.
 *
 * <p>A client may repeat a write that was applied before the keys moved, and only the group of that
 * time remembers it. So all groups that had the keys lately are asked first: what a group has not
 * applied before it gave a key away, it never will. This node's shard map may lack such groups. The
 * holder then knows of a later transfer than the shard map, and refuses the write until the shard
 * map has it. The same {@link Fence} stops a write that was held up while its keys left and
 * returned.
 */
record WriteRouter(LocalReplicas groups, RequestContext sender, TransactionCounts counts) {
  /** Sends the write, and waits for its keys if they are being transferred or have an intent. */
  <R> CompletableFuture<R> run(KvRequest.Write<R> call) {
    return new RetryBudget(groups).untilFound(call, () -> attempt(call));
  }

  /** Sends the write once. */
  <R> CompletableFuture<R> attempt(KvRequest.Write<R> call) {
    long nextAttempt = WriteRoute.nextAttempt(groups);
    if (groups.map().all().isEmpty()) {
      return LocalShard.first(groups).write(sender, call, nextAttempt);
    }
    if (call instanceof KvRequest.OrderedTxn txn
        && TxnReplies.fault(txn.transaction()) instanceof OrderedTxnReply.Fault fault) {
      return CompletableFuture.completedFuture(
          call.replyOf(txn, new OrderedTxnReply.Invalid(fault)));
    }
    return WriteRoute.of(ranges(call), groups).thenCompose(route -> along(route, call));
  }

  /** Returns all keys that the write can read or change. */
  private static List<KeyRange> ranges(KvRequest.Write<?> call) {
    Stream<KeyAccess> needs =
        switch (call) {
          case KvRequest.Txn(var transaction, _) -> transaction.needs();
          case KvRequest.OrderedTxn(var transaction, _) -> transaction.needs();
          default -> KeyAccess.of(KvRequests.command(call));
        };
    return needs.map(KeyAccess::range).toList();
  }

  private <R> CompletableFuture<R> along(WriteRoute route, KvRequest.Write<R> call) {
    if (route.refusal() != null) {
      return CompletableFuture.completedFuture(call.refused(route.refusal()));
    }
    if (route.holders().size() > 1) {
      return call instanceof KvRequest.DeleteRange(var deletion, _) && deletion.atOnceKeys() == 0
          ? CompletableFuture.completedFuture(call.refused(Refusal.MOVED)) // to be parted anew
          : new TwoPhaseCommit<>(groups, sender, counts, route, call).run();
    }
    long holder = route.holders().keySet().iterator().next();
    return recall(route, call)
        .thenCompose(
            known -> {
              R answer = KvRequests.recalled(call, known);
              return answer == null
                  ? ShardLocator.byId(holder, groups).write(sender, call, route.nextAttempt())
                  : CompletableFuture.completedFuture(answer);
            })
        .thenApply(
            reply ->
                call.refusal(reply) == Refusal.STORE_FULL
                    ? call.refused(groups.distant().survey().whyFull(holder))
                    : reply);
  }

  /** Asks the former groups about the write, and about the deletion of which it is a part. */
  private CompletableFuture<ShardResponse.StoredOutcome> recall(
      WriteRoute route, KvRequest.Write<?> call) {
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
