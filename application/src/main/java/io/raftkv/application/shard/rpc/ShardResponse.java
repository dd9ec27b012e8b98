package io.raftkv.application.shard.rpc;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.KvReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.application.api.kv.SizesReply;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.domain.changelog.GroupChanges;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.KeyEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Another node's response to a {@link ShardRequest}. */
public sealed interface ShardResponse
    permits ShardResponse.Written,
        ShardResponse.Ran,
        ShardResponse.RanOrdered,
        ShardResponse.RangeDeleted,
        ShardResponse.OfRead,
        ShardResponse.Ownership,
        ShardResponse.Keys,
        ShardResponse.CopyEnded,
        ShardResponse.StoredOutcome,
        ShardResponse.Prepared,
        ShardResponse.Changed,
        ShardResponse.NoReplica,
        ShardResponse.NoResponse,
        ImageResponse,
        FeedResponse,
        StatsResponse {
  /** Wraps the reply to a write for the node that has sent the write. */
  static <R> ShardResponse of(KvRequest.Write<R> request, R reply) {
    return switch (request) {
      case KvRequest.PlainWrite _ -> new Written((WriteReply) reply);
      case KvRequest.Txn _ -> new Ran((TxnReply) reply);
      case KvRequest.OrderedTxn _ -> new RanOrdered((OrderedTxnReply) reply);
      case KvRequest.DeleteRange _ -> new RangeDeleted((RangeDeletionReply) reply);
    };
  }

  /** Wraps the reply to a read, with the revision of the auth state that the group knew. */
  static <R> OfRead of(KvRequest.Read<R> request, R reply, long authRevision) {
    return switch (request) {
      case KvRequest.Get _ -> new Found((ReadReply) reply, authRevision);
      case KvRequest.History _ -> new History((HistoryReply) reply, authRevision);
      case KvRequest.ListChanges _ -> new ChangesListed((ChangesReply) reply, authRevision);
      case KvRequest.ReadRevision _ -> new RevisionRead((RevisionReply) reply, authRevision);
      case KvRequest.ListSizes _ -> new SizesListed((SizesReply) reply, authRevision);
      case KvRequest.Scan _ -> new Listed((PageReply) reply, authRevision);
    };
  }

  /** Unwraps the reply to the request. This response must be one that a replica has made for it. */
  default <R> R replyTo(KvRequest<R> request) {
    return switch (request) {
      case KvRequest.Get get -> request.replyOf(get, ((Found) this).reply());
      case KvRequest.History history -> request.replyOf(history, ((History) this).reply());
      case KvRequest.ListChanges list -> request.replyOf(list, ((ChangesListed) this).reply());
      case KvRequest.ReadRevision read -> request.replyOf(read, ((RevisionRead) this).reply());
      case KvRequest.ListSizes list -> request.replyOf(list, ((SizesListed) this).reply());
      case KvRequest.Scan scan -> request.replyOf(scan, ((Listed) this).reply());
      case KvRequest.PlainWrite write -> request.replyOf(write, ((Written) this).reply());
      case KvRequest.Txn txn -> request.replyOf(txn, ((Ran) this).reply());
      case KvRequest.OrderedTxn txn -> request.replyOf(txn, ((RanOrdered) this).reply());
      case KvRequest.DeleteRange delete -> request.replyOf(delete, ((RangeDeleted) this).reply());
    };
  }

  /** Returns why a write was not done; null if it was done, or if this answers something else. */
  default @Nullable WriteReply failure() {
    return switch (this) {
      case Written(WriteReply reply) -> reply;
      case Ran(TxnReply.Failed(WriteReply why)) -> why;
      case RanOrdered(OrderedTxnReply.Failed(WriteReply why)) -> why;
      case RangeDeleted(RangeDeletionReply.Stopped(long _, WriteReply why)) -> why;
      default -> null;
    };
  }

  /** Returns why the node did nothing; null if it has done what was asked, or may have. */
  default @Nullable Refusal refusal() {
    return switch (this) {
      case OfRead read -> read.reply() instanceof ReadFailure.Refused(Refusal why) ? why : null;
      case NoReplica _ -> Refusal.MOVED;
      case NoResponse(boolean mayBeDone, String _) when !mayBeDone -> Refusal.NO_LEADER;
      default -> failure() instanceof WriteReply.Refused(Refusal why) ? why : null;
    };
  }

  /** Answers a write. */
  record Written(WriteReply reply) implements ShardResponse {}

  /** Answers a transaction. */
  record Ran(TxnReply reply) implements ShardResponse {}

  /** Answers an ordered transaction. */
  record RanOrdered(OrderedTxnReply reply) implements ShardResponse {}

  /** Answers the deletion of ranges. */
  record RangeDeleted(RangeDeletionReply reply) implements ShardResponse {}

  /** The response to a read. */
  sealed interface OfRead extends ShardResponse {
    KvReply reply();

    /** Returns the revision of the auth state that the group knew at the time of the read. */
    long authRevision();
  }

  /** Answers the read of a key. */
  record Found(ReadReply reply, long authRevision) implements OfRead {}

  /** Answers the read of a page. */
  record Listed(PageReply reply, long authRevision) implements OfRead {}

  /** Answers the read of a key's history. */
  record History(HistoryReply reply, long authRevision) implements OfRead {}

  /** Answers the list of recent changes. */
  record ChangesListed(ChangesReply reply, long authRevision) implements OfRead {}

  /** Answers the read of a revision's changes. */
  record RevisionRead(RevisionReply reply, long authRevision) implements OfRead {}

  /** Answers the list of sizes. */
  record SizesListed(SizesReply reply, long authRevision) implements OfRead {}

  /** Says whether the group serves the keys; or why it cannot say it now. */
  record Ownership(boolean all, @Nullable Refusal refusal) implements ShardResponse {}

  /** Lists keys; or says why that is impossible now. */
  record Keys(List<Key> keys, @Nullable Refusal refusal) implements ShardResponse {
    public Keys {
      keys = List.copyOf(keys);
    }
  }

  /** Says how many keys left with a lease. */
  record CopyEnded(int keys) implements ShardResponse {}

  /** Gives the outcome of a request, if the group has applied it; or why it cannot say it now. */
  record StoredOutcome(@Nullable Outcome outcome, @Nullable Refusal refusal)
      implements ShardResponse {}

  /**
   * Says that the keys have the transaction's intent.
   *
   * @param entries those of the keys that exist
   * @param authRevision as in {@link OfRead}
   * @param roomBytes the memory that the keys of the group may still take
   * @param epoch the epoch of the latest transfer of keys to the group or from it
   * @param refusesUuids whether the group has no memory for another request with a UUID
   */
  record Prepared(
      List<KeyEntry> entries, long authRevision, long roomBytes, long epoch, boolean refusesUuids)
      implements ShardResponse {
    public Prepared {
      entries = List.copyOf(entries);
    }
  }

  /** Says that the node has no replica that could answer. Nothing was done. */
  record NoReplica() implements ShardResponse {}

  /**
   * Says that there was no response.
   *
   * @param mayBeDone whether the node may have got the request
   */
  record NoResponse(boolean mayBeDone, String reason) implements ShardResponse {}

  /**
   * The response to {@link ShardRequest.ReadChanges}.
   *
   * @param changes null after a refusal, and if the replica lacks some of the records
   */
  record Changed(@Nullable GroupChanges changes, @Nullable Refusal refusal)
      implements ShardResponse {}
}
