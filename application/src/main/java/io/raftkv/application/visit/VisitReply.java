package io.raftkv.application.visit;

import io.raftkv.application.api.OrderedTxnReply;
import io.raftkv.application.api.PageReply;
import io.raftkv.application.api.RangeDeletionReply;
import io.raftkv.application.api.ReadFailure;
import io.raftkv.application.api.ReadReply;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.TxnReply;
import io.raftkv.application.api.WriteReply;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.state.KeyEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answer of another node. */
public sealed interface VisitReply
    permits VisitReply.Written,
        VisitReply.Ran,
        VisitReply.RanOrdered,
        VisitReply.RangeDeleted,
        VisitReply.Found,
        VisitReply.Listed,
        VisitReply.Holds,
        VisitReply.Keys,
        VisitReply.CopyEnded,
        VisitReply.Recalled,
        VisitReply.Claimed,
        VisitReply.Absent,
        VisitReply.Lost,
        ImageReply,
        WatchReply,
        SurveyReply {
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
      case Found(ReadFailure.Refused(Refusal why), long _) -> why;
      case Listed(ReadFailure.Refused(Refusal why), long _) -> why;
      case Absent _ -> Refusal.MOVED;
      case Lost(boolean mayBeDone, String _) when !mayBeDone -> Refusal.NO_LEADER;
      default -> failure() instanceof WriteReply.Refused(Refusal why) ? why : null;
    };
  }

  /** Answers a write. */
  record Written(WriteReply reply) implements VisitReply {}

  /** Answers a transaction. */
  record Ran(TxnReply reply) implements VisitReply {}

  /** Answers an ordered transaction. */
  record RanOrdered(OrderedTxnReply reply) implements VisitReply {}

  /** Answers the deletion of ranges. */
  record RangeDeleted(RangeDeletionReply reply) implements VisitReply {}

  /**
   * Answers the read of a key.
   *
   * @param directoryRevision the revision of the directory that the group knew at that time
   */
  record Found(ReadReply reply, long directoryRevision) implements VisitReply {
    Found(ReadReply reply) {
      this(reply, 0);
    }
  }

  /**
   * Answers the read of a page.
   *
   * @param directoryRevision as in {@link Found}
   */
  record Listed(PageReply reply, long directoryRevision) implements VisitReply {
    Listed(PageReply reply) {
      this(reply, 0);
    }
  }

  /** Says whether the group serves the keys; or why it cannot say it now. */
  record Holds(boolean all, @Nullable Refusal refusal) implements VisitReply {}

  /** Lists keys; or says why that is impossible now. */
  record Keys(List<Key> keys, @Nullable Refusal refusal) implements VisitReply {
    /** Keeps its own copy of the list. */
    public Keys {
      keys = List.copyOf(keys);
    }
  }

  /** Says how many keys left with a lease. */
  record CopyEnded(int keys) implements VisitReply {}

  /** Tells the outcome of a request, if the group has applied it; or why it cannot tell now. */
  record Recalled(@Nullable Outcome outcome, @Nullable Refusal refusal) implements VisitReply {}

  /**
   * Says that keys are claimed.
   *
   * @param entries those of the keys that exist
   * @param directoryRevision as in {@link Found}
   * @param roomBytes the memory that the keys of the group may still take
   * @param attempt the latest attempt to move keys to the group or from it
   */
  record Claimed(List<KeyEntry> entries, long directoryRevision, long roomBytes, long attempt)
      implements VisitReply {
    /** Keeps its own copy of the list. */
    public Claimed {
      entries = List.copyOf(entries);
    }
  }

  /** Says that the node has no replica that could answer. Nothing was done. */
  record Absent() implements VisitReply {}

  /**
   * Says that there was no answer.
   *
   * @param mayBeDone whether the node may have got the question
   */
  record Lost(boolean mayBeDone, String reason) implements VisitReply {}
}
