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
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.application.lease.LifetimeMapping;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.ReadRouter;
import io.raftkv.application.shard.routing.RetryBudget;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.routing.ShardSpan;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.application.shard.txn.TransactionCounts;
import io.raftkv.application.store.WriteHold;
import io.raftkv.domain.command.ClockCorrection;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.label.ChangeLabel;
import io.raftkv.domain.standby.StandbyState;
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
  private final WriteRouter router;

  ShardedStore(LocalReplicas groups, Caller caller, TransactionCounts counts) {
    this.groups = groups;
    this.caller = caller;
    this.counts = counts;
    RequestContext given = RequestContext.of(caller);
    // The first group has all nodes. A shard alone might take a label that other shards refuse.
    this.context =
        given.label() == null
            ? given
            : given.withLabel(groups.first().store().labels().accepted(given.label()));
    this.router = new WriteRouter(groups, context, counts);
  }

  /** A demotion may have been interrupted before it reached the shards. */
  private boolean isDemotedWithShards() {
    return groups.first().stateMachine().role().is(StandbyState.Role.DEMOTED)
        && !groups.map().live().isEmpty();
  }

  @Override
  public <R> CompletableFuture<R> execute(KvRequest<R> request) {
    if (groups.first().readGate().unavailableReason() == Refusal.REMOVED) {
      // The shards would still take the requests of a node that the cluster has put out.
      return CompletableFuture.completedFuture(request.refused(Refusal.REMOVED));
    }
    WriteHold hold = groups.first().store().hold();
    if (hold != null && request instanceof KvRequest.Write<R>) {
      return CompletableFuture.completedFuture(request.refused(hold.refusal()));
    }
    if (request instanceof KvRequest.Write<R> write
        && !groups.first().givesDeadlines()
        && hasDeadline(write)) {
      return CompletableFuture.completedFuture(request.refused(Refusal.RECOVERING));
    }
    if (request instanceof KvRequest.Write<R> && isDemotedWithShards()) {
      return CompletableFuture.completedFuture(request.refused(Refusal.NOT_PRIMARY));
    }
    return switch (request) {
      case KvRequest.Get get -> request.futureOf(get, readKey(get.key(), get, PastRouter::get));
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
      case KvRequest.Write<R> write -> router.run(write);
    };
  }

  private CompletableFuture<RangeDeletionReply> deleteInParts(KvRequest.DeleteRange delete) {
    ChangeLabel label = groups.first().store().labels().forSteps(context.label());
    return new MultiShardDelete(new WriteRouter(groups, context.withLabel(label), counts), delete)
        .run();
  }

  private static boolean hasDeadline(KvRequest.Write<?> write) {
    ClockCorrection shift = new ClockCorrection(1);
    return write instanceof KvRequest.SetTimeToLive
        || !new LifetimeMapping(shift::correct, shift::correct).applyTo(write).equals(write);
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
            read, () -> groups.first().readGate().whenCurrent(ofGroup, read::refused));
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
        ? groups.first().store().forSender(context).leases()
        : new ShardedLeases(groups, caller, KeyRanges.ALL);
  }

  @Override
  public Deadlines deadlines() {
    return groups.first().store().deadlines();
  }
}
