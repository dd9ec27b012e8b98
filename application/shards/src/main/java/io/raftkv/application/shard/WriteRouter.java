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
import io.raftkv.application.shard.txn.TxnReplies;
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
record WriteRouter(LocalReplicas groups, RequestContext context, TransactionCounts counts) {
  /** Sends the write, and waits for its keys if they are being transferred or have an intent. */
  <R> CompletableFuture<R> run(KvRequest.Write<R> request) {
    return new RetryBudget(groups).repeatWhileMoved(request, () -> attempt(request));
  }

  /** Sends the write once. */
  <R> CompletableFuture<R> attempt(KvRequest.Write<R> request) {
    long nextEpoch = WriteRoute.nextEpoch(groups);
    if (groups.map().all().isEmpty()) {
      return LocalShard.first(groups).write(context, request, nextEpoch);
    }
    if (request instanceof KvRequest.OrderedTxn txn) {
      OrderedTxnReply.InvalidReason invalid = TxnReplies.validate(txn.transaction());
      if (invalid != null) {
        return CompletableFuture.completedFuture(
            request.replyOf(txn, new OrderedTxnReply.Invalid(invalid)));
      }
    }
    return WriteRoute.of(ranges(request), groups).thenCompose(route -> sendAlong(route, request));
  }

  /** Returns all keys that the write can read or change. */
  static List<KeyRange> ranges(KvRequest.Write<?> request) {
    Stream<KeyAccess> accesses =
        switch (request) {
          case KvRequest.Txn(var transaction, _) -> transaction.accesses();
          case KvRequest.OrderedTxn(var transaction, _) -> transaction.accesses();
          case KvRequest.PlainWrite _, KvRequest.DeleteRange _ ->
              KeyAccess.of(KvRequests.command(request));
        };
    return accesses.map(KeyAccess::range).toList();
  }

  private <R> CompletableFuture<R> sendAlong(WriteRoute route, KvRequest.Write<R> request) {
    if (route.refusal() != null) {
      return CompletableFuture.completedFuture(request.refused(route.refusal()));
    }
    if (route.holders().size() > 1) {
      return request instanceof KvRequest.DeleteRange(var deletion, _) && deletion.atOnceKeys() == 0
          ? CompletableFuture.completedFuture(request.refused(Refusal.MOVED)) // to be parted anew
          : new TwoPhaseCommit<>(groups, context, counts, route, request).run();
    }
    long holder = route.holders().keySet().iterator().next();
    if (holder == 0 || context.authContext() == null || !readsBesidesCommand(request)) {
      return sendTo(holder, route, request);
    }
    // Only this node authorizes such reads, so it must know every acknowledged revocation.
    return groups
        .cluster()
        .readGate()
        .whenCurrent(() -> sendTo(holder, route, request), request::refused);
  }

  /** Returns whether the reply has keys whose reading no state machine authorizes. */
  private static boolean readsBesidesCommand(KvRequest.Write<?> request) {
    return switch (request) {
      case KvRequest.OrderedTxn(var transaction, _) -> transaction.onlyReads();
      case KvRequest.DeleteRange(var deletion, _) -> deletion.previousBytes() > 0;
      case KvRequest.PlainWrite _, KvRequest.Txn _ -> false;
    };
  }

  private <R> CompletableFuture<R> sendTo(
      long holder, WriteRoute route, KvRequest.Write<R> request) {
    return lookupOutcome(route, request)
        .thenCompose(
            known -> {
              R storedReply = KvRequests.replyToRetry(request, known);
              return storedReply == null
                  ? ShardLocator.byId(holder, groups).write(context, request, route.nextEpoch())
                  : CompletableFuture.completedFuture(storedReply);
            })
        .thenApply(
            reply ->
                request.refusal(reply) == Refusal.STORE_FULL
                    ? request.refused(groups.shardClient().stats().whyFull(holder))
                    : reply);
  }

  /** Asks the former groups about the write, and about the deletion of which it is a part. */
  private CompletableFuture<ShardResponse.StoredOutcome> lookupOutcome(
      WriteRoute route, KvRequest.Write<?> request) {
    CompletableFuture<ShardResponse.StoredOutcome> own =
        route.lookupOutcome(groups, context, request.id());
    if (!(request instanceof KvRequest.DeleteRange(var deletion, _))) {
      return own;
    }
    return route
        .lookupOutcome(groups, context, deletion.partOf())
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
