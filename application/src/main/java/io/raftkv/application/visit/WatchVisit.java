package io.raftkv.application.visit;

import io.raftkv.application.api.WatchQuery;
import io.raftkv.domain.shard.Move;
import org.jspecify.annotations.Nullable;

/** A question about a watch that the other node keeps for a client of this one. */
public sealed interface WatchVisit extends Visit.Question {
  /**
   * Asks for a watch of keys.
   *
   * @param arrival the move with which the keys came, after which the watch goes on; null if it
   *     begins
   */
  record Watch(WatchQuery query, @Nullable Move arrival) implements WatchVisit {}

  /**
   * Asks for the next signals of a watch, and waits for a while if there are none.
   *
   * @param received the number of signals that have arrived so far, and need not come again
   */
  record Listen(long watch, long received) implements WatchVisit {}

  /** Asks a watch to report its progress. */
  record AskProgress(long watch) implements WatchVisit {}

  /** Ends a watch. */
  record Unwatch(long watch) implements WatchVisit {}
}
