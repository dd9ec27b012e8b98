package io.raftkv.application.api.watch;

import io.raftkv.domain.key.KeyRange;

/** Opens watches, which report the changes of keys as this node applies them. Thread-safe. */
@FunctionalInterface
public interface Watches {
  /**
   * Opens a watch. Does not block. The watcher learns everything else through signals, even that
   * the watch could not be opened.
   */
  Watch open(WatchQuery query, Watcher watcher);

  /** Returns whether the revisions of all keys of the range can be compared with each other. */
  default boolean isInOneShard(KeyRange range) {
    return true;
  }
}
