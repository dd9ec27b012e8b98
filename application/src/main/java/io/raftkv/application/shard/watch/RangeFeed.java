package io.raftkv.application.shard.watch;

import io.raftkv.application.shard.rpc.FeedResponse.FeedEvent;

/** The watch of one group at one replica. Only the thread of the watches uses a feed. */
interface RangeFeed {
  /** Notes that the reader has room again. */
  void ready();

  /** Asks for a {@link FeedEvent.Progress} with this number, or with a higher one. */
  void askProgress(long request);

  /** Ends the feed. The reader gets no more notes. */
  void cancel();

  /** The receiver of a feed's notes. */
  interface Reader {
    /** Returns whether the reader wants more keys and changes. Other notes come anyway. */
    boolean hasRoom();

    void take(FeedEvent note);

    /** Notes that nothing more is due for now. */
    void pause();
  }
}
