package io.raftkv.application.shard;

import io.raftkv.application.api.KvRequest;
import io.raftkv.application.api.OrderedTxnReply;
import io.raftkv.application.api.PageReply;
import io.raftkv.application.api.RangeDeletionReply;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.ReadFailure;
import io.raftkv.application.api.ReadReply;
import io.raftkv.application.api.StoreStatistics;
import io.raftkv.application.api.TxnReply;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.visit.RequestContext;
import io.raftkv.application.visit.ShardRequest;
import io.raftkv.application.visit.ShardResponse;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.TwoPhaseCommand;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/**
 * The greatest revision of each shard that this node has shown or acknowledged. Stale reads of a
 * shard may go to any of its replicas, and one of those may be behind the one that answered before.
 * Such a read is repeated as a linearizable one. After a reply that names no revision, the next
 * read is linearizable from the start. Thread-safe; does not block.
 */
final class RevisionWatermarks {
  private static final long NONE = StoreStatistics.UNKNOWN_REVISION;

  private final Map<Long, Watermark> byShard = new ConcurrentHashMap<>();
  private final LongPredicate exists;

  /** The revision that this node has shown of one shard. */
  private static final class Watermark {
    private final AtomicLong revision = new AtomicLong(NONE);

    /** The greatest revision in a list of the shards. */
    private final AtomicLong listed = new AtomicLong(NONE);

    /** The number of replies that have shown a state of the shard without its revision. */
    private final AtomicLong undated = new AtomicLong();

    /**
     * The number of those replies that the revision covers. It is negative until the revision
     * covers what the node showed before its last start.
     */
    private final AtomicLong covered = new AtomicLong(-1);

    void raise(long shown) {
      if (shown > revision.get()) {
        revision.accumulateAndGet(shown, Math::max);
      }
    }
  }

  /** Creates an empty table, which forgets the ids of shards that no longer exist. */
  RevisionWatermarks(LongPredicate exists) {
    this.exists = exists;
  }

  private Watermark of(long shard) {
    Watermark known = byShard.get(shard);
    if (known != null) {
      return known;
    }
    byShard.keySet().removeIf(id -> !exists.test(id));
    return byShard.computeIfAbsent(shard, _ -> new Watermark());
  }

  /** Reads at the place. The reply shows no less than any earlier one of this node. */
  CompletableFuture<ShardResponse> read(
      ShardHandle place, RequestContext sender, KvRequest.Read call) {
    if (place.id() == 0) {
      return place.read(sender, call); // always this node's own replica, whose barrier sees to it
    }
    Watermark shown = of(place.id());
    // The barrier of a replica on this node covers the time before the start by itself.
    long undated = shown.undated.get();
    boolean isCovered =
        shown.covered.get() >= undated || (undated == 0 && place instanceof LocalShard);
    if (call.consistency() == ReadConsistency.LINEARIZABLE || !isCovered) {
      return place.read(sender, linearizable(call)).thenApply(reply -> pass(shown, reply, undated));
    }
    long least = shown.revision.get();
    return place
        .read(sender, call)
        .thenCompose(
            reply -> {
              long revision = revisionOf(reply);
              return revision == NONE || revision >= least
                  ? CompletableFuture.completedFuture(pass(shown, reply, undated))
                  : read(place, sender, linearizable(call));
            });
  }

  private static ShardResponse pass(Watermark shown, ShardResponse reply, long undated) {
    long revision = revisionOf(reply);
    if (revision != NONE) {
      shown.raise(revision);
      if (undated > shown.covered.get()) {
        shown.covered.accumulateAndGet(undated, Math::max);
      }
    }
    return reply;
  }

  /** Notes that a client learns of this revision of the shard. */
  void raise(long shard, long revision) {
    if (shard != 0) {
      of(shard).raise(revision);
    }
  }

  /**
   * Returns the revision for a list of the shards, which never goes back.
   *
   * @param reported the revision of a replica that has caught up, or the unknown revision
   */
  long listed(long shard, long reported) {
    Watermark shown = of(shard);
    return reported == NONE && shown.listed.get() == NONE
        ? NONE
        : shown.listed.accumulateAndGet(Math.max(reported, shown.revision.get()), Math::max);
  }

  /** Notes the reply of this node's replica to a write, and returns the reply. */
  ShardResponse noteLocal(long shard, ShardResponse reply) {
    raise(shard, revisionOf(reply));
    return reply;
  }

  /** Notes another node's reply if a client may learn the shard's state from it. */
  ShardResponse note(long shard, ShardRequest.Body question, ShardResponse reply) {
    switch (question) {
      case ShardRequest.Execute request when request.call() instanceof KvRequest.Write -> {
        raise(shard, revisionOf(reply));
        if (reply.failure() instanceof WriteReply.Applied(Outcome outcome) && isUndated(outcome)) {
          of(shard).undated.incrementAndGet();
        }
      }
      case ShardRequest.Propose(Command.TwoPhaseOp(TwoPhaseCommand.Commit _)),
          ShardRequest.Propose(Command.TwoPhaseOp(TwoPhaseCommand.Resolve _)) -> {
        if (reply.failure() instanceof WriteReply.Applied(Outcome.ShardCommandApplied done)) {
          raise(shard, done.number());
        }
      }
      default -> {
        if (isUndated(reply)) {
          of(shard).undated.incrementAndGet();
        }
      }
    }
    return reply;
  }

  /** Returns whether the outcome tells about a key, but not at which revision of the shard. */
  private static boolean isUndated(Outcome outcome) {
    return outcome instanceof Outcome.KeyNotFound || outcome instanceof Outcome.PreconditionFailed;
  }

  private static boolean isUndated(ShardResponse reply) {
    return switch (reply) {
      case ShardResponse.CopyEnded _, ShardResponse.Prepared _ -> true;
      case ShardResponse.Keys leased -> leased.refusal() == null;
      case ShardResponse.StoredOutcome recalled -> recalled.outcome() != null;
      default -> false;
    };
  }

  /** Returns the same read as a linearizable one. */
  static KvRequest.Read linearizable(KvRequest.Read call) {
    if (call.consistency() == ReadConsistency.LINEARIZABLE) {
      return call;
    }
    return switch (call) {
      case KvRequest.Get get ->
          new KvRequest.Get(get.key(), get.revision(), ReadConsistency.LINEARIZABLE);
      case KvRequest.Scan scan ->
          new KvRequest.Scan(scan.query().withConsistency(ReadConsistency.LINEARIZABLE));
    };
  }

  private static long revisionOf(ShardResponse reply) {
    return switch (reply) {
      case ShardResponse.Found(ReadReply.Found found, _) -> found.storeRevision();
      case ShardResponse.Found(ReadReply.NotFound absent, _) -> absent.storeRevision();
      case ShardResponse.Listed(PageReply.Page page, _) -> page.currentRevision();
      case ShardResponse.Found(ReadFailure.NotYet(long reached), _) -> reached;
      case ShardResponse.Listed(ReadFailure.NotYet(long reached), _) -> reached;
      case ShardResponse.Ran(TxnReply.Done done) -> done.revision();
      case ShardResponse.RanOrdered(OrderedTxnReply.Done done) -> done.revision();
      case ShardResponse.RangeDeleted(RangeDeletionReply.Done done) -> done.revision();
      case ShardResponse.Written(WriteReply.Applied(Outcome outcome)) -> revisionOf(outcome);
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
