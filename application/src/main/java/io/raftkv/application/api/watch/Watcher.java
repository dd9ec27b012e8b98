package io.raftkv.application.api.watch;

/** Receives the signals of a watch. */
public interface Watcher {
  /**
   * Returns whether the watcher can take a signal now. Changes that it cannot take wait in the
   * history of the store and need no memory of their own. The watch ends if the history drops them
   * first.
   */
  boolean isReady();

  /**
   * Takes a signal. One thread at a time calls this method. The first and the last signal come even
   * if the watcher is not ready, and so does the rest of a batch whose values were loaded together,
   * and an empty last part. This method must neither block nor throw. If it throws, the watch ends
   * with {@link WatchSignal.Failed}.
   */
  void next(WatchSignal signal);

  /**
   * Takes a signal while the watched keys are in several shards. Revisions ascend only within each
   * shard then, and only a token resumes the watch.
   *
   * @param after the position after the signal, and after all parts of its revision. It counts once
   *     all initial keys have come
   */
  default void next(WatchSignal signal, ResumeToken after) {
    next(signal);
  }

  /**
   * Notes that no further signal is due for now. It follows the signals of each turn, and each
   * {@link Watch#ready}. A watcher may wait for this call in order to send several signals in one
   * message. The same rules apply as for {@link #next}.
   */
  default void pause() {}

  /** Returns whether the watcher keeps the parts of a revision, to send them as one message. */
  default boolean joinsParts() {
    return false;
  }

  /** Returns the size of the parts that the watcher keeps now. */
  default long joinedBytes() {
    return 0;
  }
}
