package io.raftkv.application.shard;

import io.raftkv.application.api.OrderedTxnReply;
import io.raftkv.application.api.RangeDeletion;
import io.raftkv.application.api.RangeDeletionReply;
import io.raftkv.application.api.TxnReply;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.service.Transactions;
import io.raftkv.application.visit.StoreCall;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.KeyNeed;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.state.KeyChange;
import io.raftkv.domain.state.KeyEntry;
import io.raftkv.domain.state.KeySpace;
import io.raftkv.domain.state.Rehearsal;
import io.raftkv.domain.state.Retries;
import io.raftkv.domain.state.VersionedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Translates between a write and its command, where no single group does that. */
final class Calls {
  private Calls() {}

  /** Returns all keys that the write can read or change. */
  static List<KeyRange> ranges(StoreCall.Write call) {
    Stream<KeyNeed> needs =
        switch (call) {
          case StoreCall.Run(var transaction, _) -> transaction.needs();
          case StoreCall.RunOrdered(var transaction, _) -> transaction.needs();
          default -> KeyNeed.of(command(call));
        };
    return needs.map(KeyNeed::range).toList();
  }

  /** Returns the command of the write. A time to live is left out, since a group measures it. */
  static Command command(StoreCall.Write call) {
    return switch (call) {
      case StoreCall.Put(var put, _) -> put;
      case StoreCall.Delete(var key, var precondition, _) -> new Command.Delete(key, precondition);
      case StoreCall.SetTimeToLive set -> new Command.SetDeadline(set.key(), Command.NO_DEADLINE);
      case StoreCall.Batch(var changes, _) -> new Command.Batch(changes);
      case StoreCall.Run(var transaction, _) -> transaction.command();
      case StoreCall.RunOrdered(var transaction, _) -> Transactions.command(transaction);
      case StoreCall.DeleteRange(var deletion, _) ->
          new Command.DeleteRange(
              deletion.ranges(), Math.max(1, deletion.atOnceKeys()), Long.MAX_VALUE, true, 0);
      case StoreCall.Compact(long revision) -> new Command.Compact(revision);
      case StoreCall.LeapAhead(long above) -> new Command.LeapAhead(above);
    };
  }

  /** Returns the reply to a write that must not be applied again; null if it is new. */
  static @Nullable VisitReply recalled(StoreCall.Write call, VisitReply.Recalled known) {
    if (known.outcome() != null) {
      return reply(call, Retries.answerOf(command(call), known.outcome()), null);
    }
    return known.refusal() == null ? null : call.refused(known.refusal());
  }

  /**
   * Returns the reply to a write that has had this outcome.
   *
   * @param keys the keys before and after the write; null if they are no longer known
   */
  static VisitReply reply(StoreCall.Write call, Outcome outcome, @Nullable Rehearsal keys) {
    KeySpace keySpace = keys == null ? null : keys.keySpace();
    return switch (call) {
      case StoreCall.Run(var transaction, _) when outcome instanceof Outcome.TxnApplied applied ->
          new VisitReply.Ran(Transactions.reply(transaction, applied, keySpace));
      case StoreCall.RunOrdered(var transaction, _)
          when outcome instanceof Outcome.OrderedTxnApplied applied ->
          new VisitReply.RanOrdered(Transactions.reply(transaction, applied, keySpace));
      case StoreCall.DeleteRange(var deletion, _)
          when outcome instanceof Outcome.RangeDeleted deleted ->
          new VisitReply.RangeDeleted(
              done(deletion, deleted, keys == null ? List.of() : keys.changes()));
      default -> call.failed(new WriteReply.Applied(outcome));
    };
  }

  /** Returns whether the results of the rehearsed write do not fit into an answer. */
  static boolean readsTooMuch(StoreCall.Write call, Rehearsal rehearsal) {
    VisitReply reply = reply(call, rehearsal.outcome(), rehearsal);
    return reply instanceof VisitReply.Ran(TxnReply.Unread _)
        || reply instanceof VisitReply.RanOrdered(OrderedTxnReply.Unread _);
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
