package io.raftkv.application.shard;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.routing.ReadRouter;
import io.raftkv.application.shard.routing.RetryBudget;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.routing.ShardSpan;
import io.raftkv.application.shard.routing.WriteRoute;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.application.shard.txn.TransactionCounts;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.label.ChangeLabel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * The store over several groups, for one caller. A request about keys of one shard is done as in a
 * store without shards. Lists and deletions of ranges go from shard to shard, and transactions over
 * several are committed in two phases.
 */
final class ShardedStore implements KeyValueStore {
  private final LocalReplicas groups;
  private final Caller caller;
  private final RequestContext context;
  private final TransactionCounts counts;

  ShardedStore(LocalReplicas groups, Caller caller, TransactionCounts counts) {
    this.groups = groups;
    this.caller = caller;
    this.counts = counts;
    RequestContext given = RequestContext.of(caller);
    // The first group has all nodes. A shard alone might take a label that other shards refuse.
    this.context =
        given.label() == null
            ? given
            : given.withLabel(groups.cluster().labels().accepted(given.label()));
  }

  @Override
  public <R> CompletableFuture<R> execute(KvRequest<R> request) {
    if (groups.cluster().readGate().unavailableReason() == Refusal.REMOVED) {
      // The shards would still take the requests of a node that the cluster has put out.
      return CompletableFuture.completedFuture(request.refused(Refusal.REMOVED));
    }
    return switch (request) {
      case KvRequest.Get get -> request.futureOf(get, get(get));
      case KvRequest.History history ->
          request.futureOf(history, readKey(history.key(), history, PastRouter::history));
      case KvRequest.Scan scan -> request.futureOf(scan, readPage(scan));
      case KvRequest.DeleteRange delete when delete.deletion().atOnceKeys() == 0 ->
          request.futureOf(delete, deleteInParts(delete));
      case KvRequest.ListChanges list ->
          request.futureOf(list, new MultiShardChanges(groups, context, list).run());
      case KvRequest.ReadRevision read -> request.futureOf(read, readRevision(read));
      case KvRequest.ListSizes list ->
          request.futureOf(list, new MultiShardSizes(groups, context, list).run());
      case KvRequest.Compact compact ->
          request.futureOf(compact, new ShardedCompaction(groups, caller).run(compact));
      case KvRequest.CompactAll all ->
          request.futureOf(all, new ShardedCompaction(groups, caller).compactAll(all));
      case KvRequest.BumpRevision bump ->
          request.futureOf(bump, new ShardedCompaction(groups, caller).run(bump));
      case KvRequest.Write<R> write -> write(write);
    };
  }

  private CompletableFuture<ReadReply> get(KvRequest.Get get) {
    return firstOrRouted(
        get, () -> firstStore().execute(get), () -> readKey(get.key(), get, PastRouter::get));
  }

  private <R> CompletableFuture<R> write(KvRequest.Write<R> write) {
    long nextEpoch = WriteRoute.nextEpoch(groups);
    return firstOrRouted(
        write,
        () -> LocalShard.first(groups).write(context, write, nextEpoch),
        () -> new WriteRouter(groups, context, counts).run(write));
  }

  /** Routes a request only if the store has had a shard, or has just got its first one. */
  private <R> CompletableFuture<R> firstOrRouted(
      KvRequest<R> request,
      Supplier<CompletableFuture<R>> atFirst,
      Supplier<CompletableFuture<R>> routed) {
    if (!groups.cluster().ownership().isUndivided()) {
      return routed.get();
    }
    CompletableFuture<R> sent = atFirst.get();
    return sent.thenCompose(reply -> request.refusal(reply) == Refusal.MOVED ? routed.get() : sent);
  }

  private KeyValueStore firstStore() {
    return groups.first().store().forSender(context);
  }

  private CompletableFuture<RangeDeletionReply> deleteInParts(KvRequest.DeleteRange delete) {
    ChangeLabel label = groups.cluster().labels().forSteps(context.label());
    return new MultiShardDelete(new WriteRouter(groups, context.withLabel(label), counts), delete)
        .run();
  }

  private <R, Q extends KvRequest.Read<R>> CompletableFuture<R> readKey(
      Key key, Q read, BiFunction<PastRouter, Q, CompletableFuture<R>> how) {
    return new RetryBudget(groups)
        .repeatWhileMoved(
            read, () -> how.apply(PastRouter.of(groups, context, groups.map().shardOf(key)), read));
  }

  /** The first group goes first: this node then knows all earlier shards and revocations. */
  private CompletableFuture<RevisionReply> readRevision(KvRequest.ReadRevision read) {
    Supplier<CompletableFuture<RevisionReply>> ofGroup =
        () ->
            read.group() != 0 && groups.map().find(read.group()) == null
                ? CompletableFuture.completedFuture(new ReadFailure.NotYet(0))
                : ShardLocator.byId(read.group(), groups)
                    .read(context, read)
                    .thenApply(result -> result.reply());
    return new RetryBudget(groups)
        .repeatWhileMoved(
            read, () -> groups.cluster().readGate().whenCurrent(ofGroup, read::refused));
  }

  /** Reads the page, and begins anew if the shards change meanwhile. */
  private CompletableFuture<PageReply> readPage(KvRequest.Scan scan) {
    PageQuery query = scan.query();
    return new RetryBudget(groups)
        .repeatWhileMoved(scan, () -> readSpans(query, ShardSpan.of(query.ranges(), groups.map())));
  }

  private CompletableFuture<PageReply> readSpans(PageQuery query, List<ShardSpan> spans) {
    // A revision counts in one shard only. The other shards would add their present keys.
    boolean followsMoves =
        query.atMillis() != 0
            || (query.revision() != 0
                && spans.stream().allMatch(span -> span.group() == spans.getFirst().group()));
    return new MultiShardScan(
            groups,
            query,
            (span, part) ->
                followsMoves
                    ? PastRouter.of(groups, context, span.shard()).scan(part)
                    : new ReadRouter(groups, context).read(span.shard(), new KvRequest.Scan(part)))
        .run(spans);
  }

  @Override
  public Leases leases() {
    // The first shard may be unknown here yet, and have keys that the caller must not touch.
    return groups.map().live().isEmpty() && caller.rights().writable().isAll()
        ? firstStore().leases()
        : new ShardedLeases(groups, caller, KeyRanges.ALL);
  }

  @Override
  public Deadlines deadlines() {
    return groups.first().store().deadlines();
  }
}
