package io.raftkv.application.shard.watch;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.rpc.FeedRequest;
import io.raftkv.application.shard.rpc.FeedResponse;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.ownership.TransferJournal;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.Shard;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The search for the revision at which a transfer's target has acquired watched keys. It subscribes
 * the watch to the target before that revision. The package description has the protocol.
 */
final class WatchHandoff implements ReplicaSelector.Listener {
  private final ShardedWatch watch;
  private final RangeTransfer transfer;
  private final FeedRequest.CheckAcquired request;
  private final long target;
  private final ReplicaSelector selector;
  private boolean wasOver; // whether the transfer had ended before the last request

  private WatchHandoff(ShardedWatch watch, RangeTransfer transfer, long target) {
    this.watch = watch;
    this.transfer = transfer;
    this.request = new FeedRequest.CheckAcquired(transfer, watch.query.range());
    this.target = target;
    this.selector = new ReplicaSelector(watch, target, this);
  }

  /** Begins the search, as soon as this node knows where the keys go. */
  static void begin(ShardedWatch watch, RangeTransfer transfer) {
    if (!tryToBegin(watch, transfer)) {
      watch.withNewestShardMap(
          () -> {
            if (!tryToBegin(watch, transfer)) {
              watch.end(WatchSignal.Compacted.OVER_SHARDS);
            }
          });
    }
  }

  private static boolean tryToBegin(ShardedWatch watch, RangeTransfer transfer) {
    Shard shard = watch.groups.map().find(transfer.shard());
    if (shard == null || (transfer.back() && !shard.transfer().back())) {
      return false;
    }
    new WatchHandoff(watch, transfer, transfer.back() ? shard.partner() : shard.id())
        .selector.next();
    return true;
  }

  @Override
  public boolean needsReplica() {
    return watch.awaits(transfer);
  }

  @Override
  public void tryLocal(LocalShard replica) {
    tryRemote(_ -> respond(replica, request));
  }

  @Override
  public void tryRemote(Function<FeedRequest, CompletableFuture<ShardResponse>> node) {
    Shard shard = watch.groups.map().find(transfer.shard());
    wasOver = shard == null || !shard.isMoving() || !shard.transfer().equals(transfer);
    var _ = node.apply(request).whenComplete((reply, _) -> watch.execute(() -> take(reply)));
  }

  private void take(@Nullable ShardResponse reply) {
    if (!needsReplica()) {
      return;
    }
    if (!(reply instanceof FeedResponse.Acquired(long revision, long since))
        || (revision == 0 && !wasOver)) {
      selector.failed(new WatchSignal.Refused(Refusal.MOVED));
      return;
    }
    boolean isRead =
        watch.subscriptions().stream()
            .map(ShardSubscription::shardPosition)
            .anyMatch(
                at ->
                    at.shard() == target && since - 1 <= at.revision() && at.revision() < revision);
    if (since > 0) {
      if (!isRead) {
        watch.add(new ResumeToken.ShardPosition(target, since - 1, 0), false);
      }
    } else if (isRead) { // unless that subscription ends before the keys arrive
      watch.after(ShardedWatch.TICK, () -> begin(watch, transfer));
    } else {
      selector.failed(WatchSignal.Compacted.OVER_SHARDS);
    }
  }

  @Override
  public void giveUp(WatchSignal.Ended why) {
    watch.end(why);
  }

  /** Responds at a replica of the target, once it has applied everything that was acknowledged. */
  static CompletableFuture<ShardResponse> respond(
      LocalShard replica, FeedRequest.CheckAcquired request) {
    return replica
        .group()
        .readGate()
        .whenReadable(ReadConsistency.LINEARIZABLE)
        .thenApply(
            reached ->
                reached.refusal() == null
                    ? arrival(replica.group().stateMachine().ownership(), request)
                    : new ShardResponse.NoReplica());
  }

  private static FeedResponse.Acquired arrival(
      ShardOwnership ownership, FeedRequest.CheckAcquired request) {
    KeyRanges owned =
        ownership.ownedRanges(); // read first: the journal may be ahead, but never behind
    long revision = 0;
    for (TransferJournal.Entry entry : ownership.journal().after(0, request.range()).reversed()) {
      owned = entry.before(owned);
      if (entry.incoming() && entry.transfer().equals(request.transfer())) {
        revision = entry.revision();
      }
      if (revision > 0 && KeyRanges.of(owned.intersect(request.range())).isEmpty()) {
        return new FeedResponse.Acquired(revision, entry.revision());
      }
    }
    return new FeedResponse.Acquired(revision, 0);
  }
}
