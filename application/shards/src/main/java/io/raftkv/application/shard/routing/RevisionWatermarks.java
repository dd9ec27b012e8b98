package io.raftkv.application.shard.routing;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.KvReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.application.api.kv.SizesReply;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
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
public final class RevisionWatermarks {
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

  /** Creates empty watermarks, which forget the ids of shards that no longer exist. */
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

  /** Reads from the shard. The reply shows no less than any earlier one of this node. */
  <R> CompletableFuture<ShardHandle.ReadResult<R>> read(
      ShardHandle handle, RequestContext context, KvRequest.Read<R> request) {
    if (handle.id() == 0) {
      return handle.read(
          context, request); // always this node's own replica, whose barrier sees to it
    }
    if (request instanceof KvRequest.ListSizes) {
      return handle.read(context, request); // a stale diagnosis must never need a quorum
    }
    Watermark watermark = of(handle.id());
    // The barrier of a replica on this node covers the time before the start by itself.
    long undated = watermark.undated.get();
    boolean isCovered =
        watermark.covered.get() >= undated || (undated == 0 && handle instanceof LocalShard);
    if (request.consistency() == ReadConsistency.LINEARIZABLE || !isCovered) {
      return handle
          .read(context, request.linearizable())
          .thenApply(result -> pass(watermark, result, undated));
    }
    long least = watermark.revision.get();
    return handle
        .read(context, request)
        .thenCompose(
            result -> {
              long revision = revisionIn(result.reply());
              return revision == NONE || revision >= least
                  ? CompletableFuture.completedFuture(pass(watermark, result, undated))
                  : read(handle, context, request.linearizable());
            });
  }

  private static <R> ShardHandle.ReadResult<R> pass(
      Watermark watermark, ShardHandle.ReadResult<R> result, long undated) {
    long revision = revisionIn(result.reply());
    if (revision != NONE) {
      watermark.raise(revision);
      if (undated > watermark.covered.get()) {
        watermark.covered.accumulateAndGet(undated, Math::max);
      }
    }
    return result;
  }

  /** Notes that a client learns of this revision of the shard. */
  public void raise(long shard, long revision) {
    if (shard != 0) {
      of(shard).raise(revision);
    }
  }

  /**
   * Returns the revision for a list of the shards, which never goes back.
   *
   * @param reported the revision of a replica that has caught up, or the unknown revision
   */
  public long listed(long shard, long reported) {
    Watermark watermark = of(shard);
    return reported == NONE && watermark.listed.get() == NONE
        ? NONE
        : watermark.listed.accumulateAndGet(
            Math.max(reported, watermark.revision.get()), Math::max);
  }

  /** Notes the reply of this node's replica to a write, and returns the reply. */
  <R> R noteLocal(long shard, R reply) {
    raise(shard, revisionIn(reply));
    return reply;
  }

  /** Notes another node's reply to a write, and returns the reply. */
  <R> R noteRemote(long shard, KvRequest.Write<R> write, R reply) {
    raise(shard, revisionIn(reply));
    if (write.failure(reply) instanceof WriteReply.Applied(Outcome outcome) && isUndated(outcome)) {
      of(shard).undated.incrementAndGet();
    }
    return reply;
  }

  /**
   * Notes another node's response if a client may learn the shard's state from it. Replies to a
   * {@link KvRequest} are noted by the methods above.
   */
  ShardResponse note(long shard, ShardRequest.Body request, ShardResponse reply) {
    switch (request) {
      case ShardRequest.Propose(Command.TwoPhaseOp(TwoPhaseCommand.Commit _), _, _),
          ShardRequest.Propose(Command.TwoPhaseOp(TwoPhaseCommand.Resolve _), _, _) -> {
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

  /** Returns whether the outcome reveals a key's state, but not at which revision of the shard. */
  private static boolean isUndated(Outcome outcome) {
    return outcome instanceof Outcome.Remembered
        && outcome instanceof Outcome.Failure
        && !(outcome instanceof Outcome.TooManyKeys);
  }

  private static boolean isUndated(ShardResponse reply) {
    return switch (reply) {
      case ShardResponse.CopyEnded _, ShardResponse.Prepared _ -> true;
      case ShardResponse.Keys leased -> leased.refusal() == null;
      case ShardResponse.StoredOutcome recalled -> recalled.outcome() != null;
      default -> false;
    };
  }

  /** Returns the revision that the reply to a {@link KvRequest} shows, if any. */
  private static <R> long revisionIn(R reply) {
    if (reply instanceof WriteReply write) {
      return switch (write) {
        case WriteReply.Applied(Outcome.KeysChanged changed) -> changed.revision();
        case WriteReply.Applied(Outcome.PreconditionFailed failed) -> failed.currentRevision();
        default -> NONE;
      };
    }
    return switch ((KvReply) reply) {
      case ReadReply.Found found -> found.storeRevision();
      case ReadReply.NotFound absent -> absent.storeRevision();
      case PageReply.Page page -> page.currentRevision();
      case HistoryReply.Events events -> events.storeRevision();
      case ReadFailure.NotYet(long reached) -> reached;
      case TxnReply.Done done -> done.revision();
      case OrderedTxnReply.Done done -> done.revision();
      case RangeDeletionReply.Done done -> done.revision();
      case ReadFailure _,
          ChangesReply _,
          RevisionReply _,
          SizesReply _,
          TxnReply _,
          OrderedTxnReply _,
          RangeDeletionReply _ ->
          NONE;
    };
  }
}
