package io.raftkv.application.shard.rpc;

import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.RangeTransfer;

/** A question about a watch that the other node keeps for a client of this one. */
public sealed interface FeedRequest extends ShardRequest.Body {
  /**
   * Opens a watch of one group, and asks for its first notes.
   *
   * @param watch a random id
   * @param needsAll whether the group must have had all keys of the range before the start revision
   */
  record Open(long watch, WatchQuery query, boolean needsAll) implements FeedRequest {}

  /**
   * Asks for the next notes, and waits for a while if there are none. No note is sent twice: if an
   * answer is lost, the asking node opens another watch.
   *
   * @param bytes the size at which the answer is full
   */
  record Poll(long watch, int bytes) implements FeedRequest {
    /**
     * The size with which a node asks while it has no memory for large notes. If more is waiting,
     * the answer is a {@link FeedResponse.FeedEvent.Backlog}. Older nodes never ask with this size,
     * and answer it like any other.
     */
    public static final int SMALL_BYTES = 8 << 10;
  }

  /** Asks a watch to report its progress, with the number of this request. */
  record RequestProgress(long watch, long request) implements FeedRequest {}

  /** Ends a watch. */
  record Unwatch(long watch) implements FeedRequest {}

  /** Asks when a move has brought keys of the range to the group. */
  record CheckAcquired(RangeTransfer move, KeyRange range) implements FeedRequest {}
}
