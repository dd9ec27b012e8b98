package io.raftkv.application.shard.rpc;

import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.RangeTransfer;

/**
 * A request about a range feed: the watch of one group that another node keeps for a client of this
 * node.
 */
public sealed interface FeedRequest extends ShardRequest.Body {
  /**
   * Opens a watch of one group, and asks for its first events.
   *
   * @param watch a random id
   * @param needsAll whether the group must have had all keys of the range before the start revision
   * @param takesParts always true; 1.3.0 reads this component
   */
  record Open(long watch, WatchQuery query, boolean needsAll, boolean takesParts)
      implements FeedRequest {}

  /**
   * Asks for the next events, and waits for a while if there are none. No event is sent twice: if a
   * response is lost, the asking node opens another watch.
   *
   * @param bytes the size at which the response is full
   */
  record Poll(long watch, int bytes) implements FeedRequest {
    /**
     * The size with which a node asks while it has no memory for large events. If more is waiting,
     * the response is a {@link FeedResponse.FeedEvent.Backlog}.
     */
    public static final int SMALL_BYTES = 8 << 10;
  }

  /** Asks a watch to report its progress, with the number of this request. */
  record RequestProgress(long watch, long request) implements FeedRequest {}

  /** Ends a watch. */
  record Unwatch(long watch) implements FeedRequest {}

  /** Asks when a transfer has brought keys of the range to the group. */
  record CheckAcquired(RangeTransfer transfer, KeyRange range) implements FeedRequest {}
}
