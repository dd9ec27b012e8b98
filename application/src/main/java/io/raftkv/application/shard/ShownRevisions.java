package io.raftkv.application.shard;

import io.raftkv.application.api.OrderedTxnReply;
import io.raftkv.application.api.PageReply;
import io.raftkv.application.api.RangeDeletionReply;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.ReadFailure;
import io.raftkv.application.api.ReadReply;
import io.raftkv.application.api.TxnReply;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.visit.Sender;
import io.raftkv.application.visit.StoreCall;
import io.raftkv.application.visit.Visit;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.command.ClaimStep;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/**
 * The greatest revision of each shard that this node has shown or acknowledged. Stale reads of a
 * shard may go to any of its replicas, and one of those may be behind the one that answered before.
 * Such a read is repeated as a linearizable one. Thread-safe; does not block.
 */
final class ShownRevisions {
  private static final long NONE = -1;

  private final Map<Long, Shown> byShard = new ConcurrentHashMap<>();
  private final LongPredicate exists;

  /** The revision that this node has shown of one shard. */
  private static final class Shown {
    private final AtomicLong revision = new AtomicLong(NONE);

    /** Whether the revision also covers what the node showed before its last start. */
    private volatile boolean isComplete;

    void raise(long shown) {
      if (shown > revision.get()) {
        revision.accumulateAndGet(shown, Math::max);
      }
    }
  }

  /** Creates an empty table, which forgets the ids of shards that no longer exist. */
  ShownRevisions(LongPredicate exists) {
    this.exists = exists;
  }

  private Shown of(long shard) {
    Shown known = byShard.get(shard);
    if (known != null) {
      return known;
    }
    byShard.keySet().removeIf(id -> !exists.test(id));
    return byShard.computeIfAbsent(shard, _ -> new Shown());
  }

  /** Reads at the place. The reply shows no less than any earlier one of this node. */
  CompletableFuture<VisitReply> read(Place place, Sender sender, StoreCall.Read call) {
    if (place.id() == 0) {
      return place.read(sender, call); // always this node's own replica, whose barrier sees to it
    }
    Shown shown = of(place.id());
    // The barrier of a replica on this node covers the time before the start by itself.
    boolean isLocal = place instanceof LocalPlace;
    if (call.consistency() == ReadConsistency.LINEARIZABLE || !(isLocal || shown.isComplete)) {
      return place.read(sender, linearizable(call)).thenApply(reply -> pass(shown, reply));
    }
    long least = shown.revision.get();
    return place
        .read(sender, call)
        .thenCompose(
            reply -> {
              long revision = revisionOf(reply);
              return revision == NONE || revision >= least
                  ? CompletableFuture.completedFuture(pass(shown, reply))
                  : read(place, sender, linearizable(call));
            });
  }

  private static VisitReply pass(Shown shown, VisitReply reply) {
    long revision = revisionOf(reply);
    if (revision != NONE) {
      shown.raise(revision);
      shown.isComplete = true;
    }
    return reply;
  }

  /** Notes the group's reply if it acknowledges a write, and returns the reply. */
  VisitReply note(long shard, Visit.Question question, VisitReply reply) {
    switch (question) {
      case Visit.Request request when request.call() instanceof StoreCall.Write ->
          of(shard).raise(revisionOf(reply));
      case Visit.Step(Command.ForClaims(ClaimStep.Commit _)),
          Visit.Step(Command.ForClaims(ClaimStep.Settle _)) -> {
        if (reply.failure() instanceof WriteReply.Applied(Outcome.ShardStepDone done)) {
          of(shard).raise(done.number());
        }
      }
      default -> {}
    }
    return reply;
  }

  /** Returns the same read as a linearizable one. */
  static StoreCall.Read linearizable(StoreCall.Read call) {
    if (call.consistency() == ReadConsistency.LINEARIZABLE) {
      return call;
    }
    return switch (call) {
      case StoreCall.Get get ->
          new StoreCall.Get(get.key(), get.revision(), ReadConsistency.LINEARIZABLE);
      case StoreCall.Scan scan ->
          new StoreCall.Scan(scan.query().withConsistency(ReadConsistency.LINEARIZABLE));
    };
  }

  private static long revisionOf(VisitReply reply) {
    return switch (reply) {
      case VisitReply.Found(ReadReply.Found found, _) -> found.storeRevision();
      case VisitReply.Found(ReadReply.NotFound absent, _) -> absent.storeRevision();
      case VisitReply.Listed(PageReply.Page page, _) -> page.currentRevision();
      case VisitReply.Found(ReadFailure.NotYet(long reached), _) -> reached;
      case VisitReply.Listed(ReadFailure.NotYet(long reached), _) -> reached;
      case VisitReply.Ran(TxnReply.Done done) -> done.revision();
      case VisitReply.RanOrdered(OrderedTxnReply.Done done) -> done.revision();
      case VisitReply.RangeDeleted(RangeDeletionReply.Done done) -> done.revision();
      case VisitReply.Written(WriteReply.Applied(Outcome outcome)) -> revisionOf(outcome);
      default -> NONE;
    };
  }

  private static long revisionOf(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Written written -> written.revision();
      case Outcome.Deleted deleted -> deleted.revision();
      case Outcome.BatchApplied batch -> batch.revision();
      case Outcome.DeadlineSet set -> set.revision();
      case Outcome.PreconditionFailed failed -> failed.currentRevision();
      default -> NONE;
    };
  }
}
