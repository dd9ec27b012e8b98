package io.raftkv.application.shard;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.ReadRouter;
import io.raftkv.application.shard.routing.RetryBudget;
import io.raftkv.application.shard.routing.ShardSpan;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.application.shard.txn.TransactionCounts;
import io.raftkv.application.store.WriteHold;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.standby.StandbyState;
import java.util.concurrent.CompletableFuture;

/**
 * The store over several groups, for one caller. A request about keys of one shard is done as in a
 * store without shards. Lists and deletions of ranges go from shard to shard, and transactions over
 * several are committed in two phases.
 */
final class ShardedStore implements KeyValueStore {
  private final LocalReplicas groups;
  private final Caller caller;
  private final RequestContext context;
  private final WriteRouter router;

  ShardedStore(LocalReplicas groups, Caller caller, TransactionCounts counts) {
    this.groups = groups;
    this.caller = caller;
    this.context = RequestContext.of(caller);
    this.router = new WriteRouter(groups, context, counts);
  }

  /** A demotion may have been interrupted before it reached the shards. */
  private boolean isDemotedWithShards() {
    return groups.first().stateMachine().role().is(StandbyState.Role.DEMOTED)
        && !groups.map().live().isEmpty();
  }

  @Override
  public <R> CompletableFuture<R> execute(KvRequest<R> request) {
    WriteHold hold = groups.first().store().hold();
    if (hold != null && request instanceof KvRequest.Write<R>) {
      return CompletableFuture.completedFuture(request.refused(hold.refusal()));
    }
    if (request instanceof KvRequest.Write<R> && isDemotedWithShards()) {
      return CompletableFuture.completedFuture(request.refused(Refusal.NOT_PRIMARY));
    }
    return switch (request) {
      case KvRequest.Get get -> request.futureOf(get, readKey(get.key(), get));
      case KvRequest.History history -> request.futureOf(history, readKey(history.key(), history));
      case KvRequest.Scan scan -> request.futureOf(scan, readPage(scan));
      case KvRequest.DeleteRange delete when delete.deletion().atOnceKeys() == 0 ->
          request.futureOf(delete, new MultiShardDelete(router, delete).run());
      case KvRequest.Compact compact ->
          request.futureOf(compact, new ShardedCompaction(groups, caller).run(compact));
      case KvRequest.CompactAll all ->
          request.futureOf(all, new ShardedCompaction(groups, caller).compactAll(all));
      case KvRequest.BumpRevision bump ->
          request.futureOf(bump, new ShardedCompaction(groups, caller).run(bump));
      case KvRequest.Write<R> write -> router.run(write);
    };
  }

  private <R> CompletableFuture<R> readKey(Key key, KvRequest.Read<R> read) {
    return new RetryBudget(groups)
        .repeatWhileMoved(
            read, () -> new ReadRouter(groups, context).read(groups.map().shardOf(key), read));
  }

  /** Reads the page, and begins anew if the shards change meanwhile. */
  private CompletableFuture<PageReply> readPage(KvRequest.Scan scan) {
    PageQuery query = scan.query();
    return new RetryBudget(groups)
        .repeatWhileMoved(
            scan,
            () ->
                new MultiShardScan(groups, context, query)
                    .run(ShardSpan.of(query.ranges(), groups.map())));
  }

  @Override
  public Leases leases() {
    // The first shard may be unknown here yet, and have keys that the caller must not touch.
    return groups.map().live().isEmpty() && caller.rights().writable().isAll()
        ? groups.first().store().forSender(context).leases()
        : new ShardedLeases(groups, caller, KeyRanges.ALL);
  }

  @Override
  public Deadlines deadlines() {
    return groups.first().store().deadlines();
  }
}
