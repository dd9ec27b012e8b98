package io.raftkv.application.shard.txn;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.dedup.DedupRules;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.DryRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Translates a write into its command, and an outcome into its reply, where no single group does
 * that: in a two-phase commit, and for a retry whose outcome another group remembers.
 */
public final class KvRequests {
  private KvRequests() {}

  /** Returns the command of the write. A time to live is left out, since a group measures it. */
  public static Command command(KvRequest.Write<?> request) {
    return switch (request) {
      case KvRequest.Put(var put, _) -> put;
      case KvRequest.Delete(var key, var precondition, _) -> new Command.Delete(key, precondition);
      case KvRequest.SetTimeToLive set -> new Command.SetDeadline(set.key(), Command.NO_DEADLINE);
      case KvRequest.Batch(var changes, _) -> new Command.Batch(changes);
      case KvRequest.Txn(var transaction, _) -> transaction.command();
      case KvRequest.OrderedTxn(var transaction, _) -> TxnReplies.command(transaction);
      case KvRequest.DeleteRange(var deletion, _) ->
          new Command.DeleteRange(
              deletion.ranges(), Math.max(1, deletion.atOnceKeys()), Long.MAX_VALUE, true, 0);
      case KvRequest.Compact(long revision) -> new Command.Compact(revision);
      case KvRequest.CompactAll(long revision) -> new Command.Compact(revision);
      case KvRequest.BumpRevision(long above) -> new Command.BumpRevision(above);
    };
  }

  /** Returns the reply to a write that must not be applied again; null if it is new. */
  public static <R> @Nullable R replyToRetry(
      KvRequest.Write<R> request, ShardResponse.StoredOutcome known) {
    if (known.outcome() != null) {
      return reply(request, DedupRules.outcomeOfRetry(command(request), known.outcome()), null, 0);
    }
    return known.refusal() == null ? null : request.refused(known.refusal());
  }

  /**
   * Returns the reply to a write that has had this outcome.
   *
   * @param keys the keys before and after the write; null if they are no longer known
   */
  static <R> R reply(
      KvRequest.Write<R> request, Outcome outcome, @Nullable DryRun keys, int keysMax) {
    KeySpace keySpace = keys == null ? null : keys.keySpace();
    return switch (request) {
      case KvRequest.Txn txn when outcome instanceof Outcome.TxnApplied applied ->
          request.replyOf(txn, TxnReplies.reply(txn.transaction(), applied, keySpace));
      case KvRequest.OrderedTxn txn when outcome instanceof Outcome.OrderedTxnApplied applied ->
          request.replyOf(txn, TxnReplies.reply(txn.transaction(), applied, keySpace, keysMax));
      case KvRequest.DeleteRange delete when outcome instanceof Outcome.RangeDeleted deleted ->
          request.replyOf(
              delete, done(delete.deletion(), deleted, keys == null ? List.of() : keys.changes()));
      case KvRequest.PlainWrite _,
          KvRequest.Txn _,
          KvRequest.OrderedTxn _,
          KvRequest.DeleteRange _ ->
          request.failed(new WriteReply.Applied(outcome));
    };
  }

  private static RangeDeletionReply done(
      RangeDeletion deletion, Outcome.RangeDeleted deleted, List<KeyChange> changes) {
    boolean isWanted = deletion.previousBytes() > 0;
    List<KeyEntry> previous = new ArrayList<>();
    long room = deletion.previousBytes();
    for (KeyChange change : changes) {
      VersionedValue before = Objects.requireNonNull(change.before());
      room -= before.value().size();
      if (isWanted && room >= 0) {
        previous.add(new KeyEntry(change.key(), before));
      }
    }
    long keys = Math.max(0, deleted.keys() - deletion.deletedBefore());
    return new RangeDeletionReply.Done(
        deleted.revision(), keys, previous, !isWanted || previous.size() == keys);
  }
}
