package io.raftkv.application.shard.rpc;

import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.shard.RangeTransfer;
import java.util.List;

/** The response to a {@link FeedRequest}. */
public sealed interface FeedResponse extends ShardResponse {
  /** Passes on the next events of a watch. */
  record Events(List<FeedEvent> events) implements FeedResponse {
    public Events {
      events = List.copyOf(events);
    }
  }

  /**
   * Reports when keys have arrived. A revision that the replica does not know is 0.
   *
   * @param since the revision from which on the group has had keys of the range without a break
   */
  record Acquired(long revision, long since) implements FeedResponse {}

  /** A report from the watch of one group. */
  sealed interface FeedEvent {
    /** The watch begins after this revision, at which the group served these keys of the range. */
    record Started(long revision, KeyRanges ownedRanges) implements FeedEvent {}

    /**
     * Initial keys, changes, or the end. Between nodes, changes take the form of {@link Fragment}s.
     */
    record Signal(WatchSignal signal) implements FeedEvent {}

    /**
     * Everything up to the revision has been reported.
     *
     * @param request the last request for progress that this event answers
     */
    record Progress(long revision, long request) implements FeedEvent {}

    /** Keys of the range have come to the group. */
    record RangeAcquired(RangeTransfer transfer, long revision) implements FeedEvent {}

    /**
     * Keys of the range have left the group.
     *
     * @param last whether none remains
     */
    record RangeReleased(RangeTransfer transfer, long revision, boolean last)
        implements FeedEvent {}

    /**
     * The following events must be authorized by this revision of the auth state, or by a later
     * one.
     */
    record AuthBarrier(long authRevision) implements FeedEvent {}

    /** Notes of this size are waiting, which is more than was asked for. */
    record Backlog(long bytes) implements FeedEvent {}

    /**
     * One change of a revision. All changes together may be too large for a message.
     *
     * @param skipped the number of changes left out since the last fragment of this part, or else
     *     since the revision began
     */
    record Fragment(KeyChange change, boolean shown, int skipped) implements FeedEvent {}

    /**
     * The revision to which the fragments before this event belong, and whether another part
     * follows.
     */
    record EndOfRevision(long revision, long index, long term, long atMillis, boolean hasMore)
        implements FeedEvent {}
  }
}
