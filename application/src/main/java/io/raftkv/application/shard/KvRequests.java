package io.raftkv.application.shard;

import io.raftkv.application.api.KvRequest;
import io.raftkv.application.api.OrderedTxnReply;
import io.raftkv.application.api.RangeDeletion;
import io.raftkv.application.api.RangeDeletionReply;
import io.raftkv.application.api.TxnReply;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.service.TxnReplies;
import io.raftkv.application.visit.ShardResponse;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.KeyAccess;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.state.DedupRules;
import io.raftkv.domain.state.DryRun;
import io.raftkv.domain.state.KeyChange;
import io.raftkv.domain.state.KeyEntry;
import io.raftkv.domain.state.KeySpace;
import io.raftkv.domain.state.VersionedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Translates between a write and its command, where no single group does that. */
final class KvRequests {
  private KvRequests() {}

  /** Returns all keys that the write can read or change. */
  static List<KeyRange> ranges(KvRequest.Write call) {
    Stream<KeyAccess> needs =
        switch (call) {
          case KvRequest.Txn(var transaction, _) -> transaction.needs();
          case KvRequest.OrderedTxn(var transaction, _) -> transaction.needs();
          default -> KeyAccess.of(command(call));
        };
    return needs.map(KeyAccess::range).toList();
  }

  /** Returns the command of the write. A time to live is left out, since a group measures it. */
  static Command command(KvRequest.Write call) {
    return switch (call) {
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
      case KvRequest.BumpRevision(long above) -> new Command.BumpRevision(above);
    };
  }

  /** Returns the reply to a write that must not be applied again; null if it is new. */
  static @Nullable ShardResponse recalled(KvRequest.Write call, ShardResponse.StoredOutcome known) {
    if (known.outcome() != null) {
      return reply(call, DedupRules.answerOf(command(call), known.outcome()), null);
    }
    return known.refusal() == null ? null : call.refused(known.refusal());
  }

  /**
   * Returns the reply to a write that has had this outcome.
   *
   * @param keys the keys before and after the write; null if they are no longer known
   */
  static ShardResponse reply(KvRequest.Write call, Outcome outcome, @Nullable DryRun keys) {
    KeySpace keySpace = keys == null ? null : keys.keySpace();
    return switch (call) {
      case KvRequest.Txn(var transaction, _) when outcome instanceof Outcome.TxnApplied applied ->
          new ShardResponse.Ran(TxnReplies.reply(transaction, applied, keySpace));
      case KvRequest.OrderedTxn(var transaction, _)
          when outcome instanceof Outcome.OrderedTxnApplied applied ->
          new ShardResponse.RanOrdered(TxnReplies.reply(transaction, applied, keySpace));
      case KvRequest.DeleteRange(var deletion, _)
          when outcome instanceof Outcome.RangeDeleted deleted ->
          new ShardResponse.RangeDeleted(
              done(deletion, deleted, keys == null ? List.of() : keys.changes()));
      default -> call.failed(new WriteReply.Applied(outcome));
    };
  }

  /** Returns whether the results of the rehearsed write do not fit into an answer. */
  static boolean readsTooMuch(KvRequest.Write call, DryRun rehearsal) {
    ShardResponse reply = reply(call, rehearsal.outcome(), rehearsal);
    return reply instanceof ShardResponse.Ran(TxnReply.Unread _)
        || reply instanceof ShardResponse.RanOrdered(OrderedTxnReply.Unread _);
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
