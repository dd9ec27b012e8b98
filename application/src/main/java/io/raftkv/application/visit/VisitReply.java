package io.raftkv.application.visit;

import io.raftkv.application.api.OrderedTxnReply;
import io.raftkv.application.api.PageReply;
import io.raftkv.application.api.RangeDeletionReply;
import io.raftkv.application.api.ReadReply;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.TxnReply;
import io.raftkv.application.api.WatchSignal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.state.Changes;
import io.raftkv.domain.state.KeyChange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answer of another node. */
public sealed interface VisitReply {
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

  /** Says whether the group serves the key; or why it cannot say it now. */
  record Holds(boolean key, @Nullable Refusal refusal) implements VisitReply {}

  /** Lists keys; or says why that is impossible now. */
  record Keys(List<Key> keys, @Nullable Refusal refusal) implements VisitReply {
    /** Keeps its own copy of the list. */
    public Keys {
      keys = List.copyOf(keys);
    }
  }

  /** Says how many keys left with a lease. */
  record CopyEnded(int keys) implements VisitReply {}

  /** Says by which revision of the directory the group judges from now on. */
  record Obeys(long directoryRevision) implements VisitReply {}

  /**
   * Describes the group.
   *
   * @param leaderId the node that leads it; null while there is none
   */
  record Description(long keys, long bytes, long revision, @Nullable String leaderId)
      implements VisitReply {}

  /**
   * Passes on signals of a watch.
   *
   * @param watch the id of the watch at the node that answers
   */
  record Signals(long watch, List<Signal> signals) implements VisitReply {
    /** Keeps its own copy of the list. */
    public Signals {
      signals = List.copyOf(signals);
    }
  }

  /** A signal of a watch. */
  sealed interface Signal {
    /**
     * Passes on a {@link WatchSignal.Changed}.
     *
     * @param shown the positions of the changes that the watcher is to see
     */
    record Changed(Changes of, List<Integer> shown) implements Signal {
      /** Keeps its own copy of the list. */
      public Changed {
        shown = List.copyOf(shown);
      }
    }

    /** Passes on any other signal. */
    record Other(WatchSignal signal) implements Signal {}

    /** Returns the signal in the form for other nodes. */
    static Signal of(WatchSignal signal) {
      if (!(signal instanceof WatchSignal.Changed(Changes of, List<KeyChange> shown))) {
        return new Other(signal);
      }
      List<Integer> positions = new ArrayList<>();
      int from = 0;
      for (KeyChange change : shown) { // both lists have the same order
        while (!of.changes().get(from).key().equals(change.key())) {
          from++;
        }
        positions.add(from);
      }
      return new Changed(of, positions);
    }

    /** Returns the signal as watchers know it. */
    default WatchSignal get() {
      return switch (this) {
        case Changed(Changes of, List<Integer> shown) ->
            new WatchSignal.Changed(of, shown.stream().map(of.changes()::get).toList());
        case Other(WatchSignal signal) -> signal;
      };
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
