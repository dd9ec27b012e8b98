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
 * Follows watched keys that a transfer has taken from one group to another. It makes sure that a
 * subscription of the watch reads the part of the target's history in which they arrive.
 */
final class WatchHandoff implements ReplicaSelector.Listener {
  private final ShardedWatch whole;
  private final RangeTransfer move;
  private final FeedRequest.CheckAcquired question;
  private final long target;
  private final ReplicaSelector search;
  private boolean wasOver; // whether the transfer had ended before the last request

  private WatchHandoff(ShardedWatch whole, RangeTransfer move, long target) {
    this.whole = whole;
    this.move = move;
    this.question = new FeedRequest.CheckAcquired(move, whole.query.range());
    this.target = target;
    this.search = new ReplicaSelector(whole, target, this);
  }

  /** Begins the search, as soon as this node knows where the keys go. */
  static void begin(ShardedWatch whole, RangeTransfer move) {
    if (!tryToBegin(whole, move)) {
      whole.withNewestTable(
          () -> {
            if (!tryToBegin(whole, move)) {
              whole.end(WatchSignal.Compacted.OVER_SHARDS);
            }
          });
    }
  }

  private static boolean tryToBegin(ShardedWatch whole, RangeTransfer move) {
    Shard shard = whole.groups.map().find(move.shard());
    if (shard == null || (move.back() && !shard.transfer().back())) {
      return false;
    }
    new WatchHandoff(whole, move, move.back() ? shard.partner() : shard.id()).search.next();
    return true;
  }

  @Override
  public boolean seeks() {
    return whole.awaits(move);
  }

  @Override
  public void askHere(LocalShard place) {
    askThere(_ -> answer(place, question));
  }

  @Override
  public void askThere(Function<FeedRequest, CompletableFuture<ShardResponse>> node) {
    Shard shard = whole.groups.map().find(move.shard());
    wasOver = shard == null || !shard.isMoving() || !shard.transfer().equals(move);
    var _ = node.apply(question).whenComplete((reply, _) -> whole.execute(() -> take(reply)));
  }

  private void take(@Nullable ShardResponse reply) {
    if (!seeks()) {
      return;
    }
    if (!(reply instanceof FeedResponse.Acquired(long revision, long since))
        || (revision == 0 && !wasOver)) {
      search.failed(new WatchSignal.Refused(Refusal.MOVED));
      return;
    }
    boolean isRead =
        whole.stays().stream()
            .map(ShardSubscription::mark)
            .anyMatch(
                at ->
                    at.shard() == target && since - 1 <= at.revision() && at.revision() < revision);
    if (since > 0) {
      if (!isRead) {
        whole.add(new ResumeToken.ShardPosition(target, since - 1, 0), false);
      }
    } else if (isRead) { // unless that subscription ends before the keys arrive
      whole.after(ShardedWatch.TICK, () -> begin(whole, move));
    } else {
      search.failed(WatchSignal.Compacted.OVER_SHARDS);
    }
  }

  @Override
  public void giveUp(WatchSignal.Ended why) {
    whole.end(why);
  }

  /** Responds at a replica of the target, once it has applied everything that was acknowledged. */
  static CompletableFuture<ShardResponse> answer(
      LocalShard place, FeedRequest.CheckAcquired asked) {
    return place
        .group()
        .readGate()
        .whenReadable(ReadConsistency.LINEARIZABLE)
        .thenApply(
            reached ->
                reached.refusal() == null
                    ? arrival(place.group().stateMachine().ownership(), asked)
                    : new ShardResponse.NoReplica());
  }

  private static FeedResponse.Acquired arrival(
      ShardOwnership territory, FeedRequest.CheckAcquired asked) {
    KeyRanges held =
        territory.ownedRanges(); // read first: the journal may be ahead, but never behind
    long revision = 0;
    for (TransferJournal.Entry entry : territory.journal().after(0, asked.range()).reversed()) {
      held = entry.before(held);
      if (entry.incoming() && entry.transfer().equals(asked.move())) {
        revision = entry.revision();
      }
      if (revision > 0 && KeyRanges.of(held.intersect(asked.range())).isEmpty()) {
        return new FeedResponse.Acquired(revision, entry.revision());
      }
    }
    return new FeedResponse.Acquired(revision, 0);
  }
}
