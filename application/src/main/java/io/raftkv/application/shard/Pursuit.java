package io.raftkv.application.shard;

import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.ResumeToken;
import io.raftkv.application.api.WatchSignal;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.application.visit.WatchReply;
import io.raftkv.application.visit.WatchVisit;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Move;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.state.MoveJournal;
import io.raftkv.domain.state.Territory;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The search for watched keys that have left a group. It makes sure that a stay of the watch reads
 * the part of the target's history in which they arrive.
 */
final class Pursuit implements ReplicaSearch.Seeker {
  private final ShardedWatch whole;
  private final Move move;
  private final WatchVisit.AskArrival question;
  private final long target;
  private final ReplicaSearch search;
  private boolean wasOver; // whether the move had ended before the last question

  private Pursuit(ShardedWatch whole, Move move, long target) {
    this.whole = whole;
    this.move = move;
    this.question = new WatchVisit.AskArrival(move, whole.query.range());
    this.target = target;
    this.search = new ReplicaSearch(whole, target, this);
  }

  /** Begins the search, as soon as this node knows where the keys go. */
  static void begin(ShardedWatch whole, Move move) {
    if (!tryToBegin(whole, move)) {
      whole.withNewestTable(
          () -> {
            if (!tryToBegin(whole, move)) {
              whole.end(WatchSignal.Compacted.OVER_SHARDS);
            }
          });
    }
  }

  private static boolean tryToBegin(ShardedWatch whole, Move move) {
    Shard shard = whole.groups.map().find(move.shard());
    if (shard == null || (move.back() && !shard.move().back())) {
      return false;
    }
    new Pursuit(whole, move, move.back() ? shard.partner() : shard.id()).search.next();
    return true;
  }

  @Override
  public boolean seeks() {
    return whole.awaits(move);
  }

  @Override
  public void askHere(LocalPlace place) {
    askThere(_ -> answer(place, question));
  }

  @Override
  public void askThere(Function<WatchVisit, CompletableFuture<VisitReply>> node) {
    Shard shard = whole.groups.map().find(move.shard());
    wasOver = shard == null || !shard.isMoving() || !shard.move().equals(move);
    var _ = node.apply(question).whenComplete((reply, _) -> whole.execute(() -> take(reply)));
  }

  private void take(@Nullable VisitReply reply) {
    if (!seeks()) {
      return;
    }
    if (!(reply instanceof WatchReply.Arrived(long revision, long since))
        || (revision == 0 && !wasOver)) {
      search.failed(new WatchSignal.Refused(Refusal.MOVED));
      return;
    }
    boolean isRead =
        whole.stays().stream()
            .map(WatchedStay::mark)
            .anyMatch(
                at ->
                    at.shard() == target && since - 1 <= at.revision() && at.revision() < revision);
    if (since > 0) {
      if (!isRead) {
        whole.add(new ResumeToken.Mark(target, since - 1, 0), false);
      }
    } else if (isRead) { // unless that stay ends before the keys arrive
      whole.after(ShardedWatch.TICK, () -> begin(whole, move));
    } else {
      search.failed(WatchSignal.Compacted.OVER_SHARDS);
    }
  }

  @Override
  public void giveUp(WatchSignal.Ended why) {
    whole.end(why);
  }

  /** Answers at a replica of the target, once it has applied everything that was acknowledged. */
  static CompletableFuture<VisitReply> answer(LocalPlace place, WatchVisit.AskArrival asked) {
    return place
        .group()
        .readGate()
        .whenReadable(ReadConsistency.LINEARIZABLE)
        .thenApply(
            reached ->
                reached.refusal() == null
                    ? arrival(place.group().stateMachine().territory(), asked)
                    : new VisitReply.Absent());
  }

  private static WatchReply.Arrived arrival(Territory territory, WatchVisit.AskArrival asked) {
    KeyRanges held = territory.held(); // read first: the journal may be ahead, but never behind
    long revision = 0;
    for (MoveJournal.Entry entry : territory.journal().after(0, asked.range()).reversed()) {
      held = entry.before(held);
      if (entry.came() && entry.move().equals(asked.move())) {
        revision = entry.revision();
      }
      if (revision > 0 && KeyRanges.of(held.intersect(asked.range())).isEmpty()) {
        return new WatchReply.Arrived(revision, entry.revision());
      }
    }
    return new WatchReply.Arrived(revision, 0);
  }
}
