package io.raftkv.application.visit;

import io.raftkv.application.api.WatchSignal;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Move;
import io.raftkv.domain.state.KeyChange;
import java.util.List;

/** The answer to a {@link WatchVisit}. */
public sealed interface WatchReply extends VisitReply {
  /** Passes on the next notes of a watch. */
  record Notes(List<Note> notes) implements WatchReply {
    /** Keeps its own copy of the list. */
    public Notes {
      notes = List.copyOf(notes);
    }
  }

  /**
   * Tells when keys have arrived. A revision that the replica does not know is 0.
   *
   * @param since the revision from which on the group has had keys of the range without a break
   */
  record Arrived(long revision, long since) implements WatchReply {}

  /** A report from the watch of one group. */
  sealed interface Note {
    /** The watch begins after this revision, at which the group served these keys of the range. */
    record Began(long revision, KeyRanges held) implements Note {}

    /**
     * Initial keys, changes, or the end. Between nodes, changes take the form of {@link Piece}s.
     */
    record Told(WatchSignal signal) implements Note {}

    /**
     * Everything up to the revision has been reported.
     *
     * @param request the last request for progress that this note answers
     */
    record Reached(long revision, long request) implements Note {}

    /** Keys of the range have come to the group. */
    record Came(Move move, long revision) implements Note {}

    /**
     * Keys of the range have left the group.
     *
     * @param last whether none remains
     */
    record Left(Move move, long revision, boolean last) implements Note {}

    /** The following notes must be judged by this revision of the directory, or by a later one. */
    record Judged(long directoryRevision) implements Note {}

    /** Notes of this size are waiting, which is more than was asked for. */
    record Backlog(long bytes) implements Note {}

    /** One change of a revision. All changes together may be too large for a message. */
    record Piece(KeyChange change, boolean shown) implements Note {}

    /** The revision to which the pieces before this note belong. */
    record Whole(long revision, long index, long term, long atMillis) implements Note {}
  }
}
