package io.raftkv.application.watch;

import io.raftkv.application.api.watch.WatchSignal;

/**
 * Observes the watches of a node. The methods run on the watch thread, and must neither block nor
 * throw.
 */
public interface WatchObserver {
  /** An observer that does nothing. */
  WatchObserver NONE =
      new WatchObserver() {
        @Override
        public void delivered(int changes) {}

        @Override
        public void ended(String why) {}

        @Override
        public void failed(RuntimeException error) {}
      };

  /** Notes that a watcher received this number of changes. */
  void delivered(int changes);

  /** Notes that the loop has ended a watch. */
  default void ended(WatchSignal.Ended why) {
    ended(
        switch (why) {
          case WatchSignal.Compacted _ -> "compacted";
          case WatchSignal.Denied _ -> "denied";
          case WatchSignal.TokenExpired _ -> "expired";
          case WatchSignal.Refused _ -> "refused";
          case WatchSignal.Failed _, WatchSignal.Damaged _ -> "failed";
        });
  }

  /**
   * Notes that a watch has ended.
   *
   * @param why cancelled, compacted, denied, expired, failed or refused
   */
  void ended(String why);

  /** Notes the error because of which a watch failed and ended. */
  void failed(RuntimeException error);
}
