package io.raftkv.application.api.lock;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.lock.Locks.Contender;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.domain.command.Outcome;

/**
 * The reply to a request about locks.
 *
 * @param <T> the result of the request
 */
public sealed interface LockReply<T> {
  /** The request succeeded. */
  record Done<T>(T result) implements LockReply<T> {}

  /** Another contender was still first when the wait was over. */
  record Taken<T>(Contender holder) implements LockReply<T> {}

  /**
   * The caller's contender is not in the queue any more, or not first although it has to be. Its
   * lease has ended, or it was released.
   */
  record Lost<T>() implements LockReply<T> {}

  /** The wait ended early, because this node does not notify the caller of changes any more. */
  record Unwatched<T>(WatchSignal.Ended why) implements LockReply<T> {}

  /**
   * The request changed nothing, or its outcome is not known.
   *
   * @param why the reason, as for a write
   */
  record Failed<T>(WriteReply why) implements LockReply<T> {}

  /** Returns the reply about a queue that has no order, because its keys are in several shards. */
  static <T> LockReply<T> divided() {
    return new Unwatched<>(WatchSignal.Compacted.OVER_SHARDS);
  }

  /** Returns the reply to a contender whose key exists already, as an ordinary key. */
  static <T> LockReply<T> keyInUse() {
    return new Failed<>(new WriteReply.Applied(new Outcome.LeaseExists()));
  }
}
