package io.raftkv.application.shard.watch;

import io.raftkv.application.shard.rpc.FeedResponse.FeedEvent;

/**
 * The stream of a key range's changes and transfers from one replica of one group, for a watch.
 * Only the thread of the watches uses a feed.
 */
interface RangeFeed {
  /** Notes that the reader has room again. */
  void ready();

  /** Asks for a {@link FeedEvent.Progress} with this number, or with a higher one. */
  void askProgress(long request);

  /** Ends the feed. The reader gets no more events. */
  void cancel();

  /** The receiver of a feed's events. */
  interface Reader {
    /** Returns whether the reader wants more keys and changes. Other events come anyway. */
    boolean hasRoom();

    void take(FeedEvent event);

    /** Notes that nothing more is due for now. */
    void pause();
  }
}
