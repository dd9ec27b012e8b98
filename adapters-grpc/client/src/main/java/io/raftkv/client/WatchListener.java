package io.raftkv.client;

/**
 * A listener for the signals of a watch. Calls do not overlap. A call may take its time: until it
 * returns, the client reads nothing more from the server. An exception from a call ends the watch,
 * unless that is {@linkplain WatchQuery#restarting restarting}.
 */
@FunctionalInterface
public interface WatchListener {
  /** Called when keys have changed. */
  void changes(WatchSignal.Changes changes);

  /** Called when the watch has begun. */
  default void opened(WatchSignal.Opened opened) {}

  /**
   * Called with keys as they were at one revision. If {@code first} is set, discard all keys that
   * were reported before.
   */
  default void initial(WatchSignal.Initial initial) {}

  /** Called when all changes up to a revision have been reported. */
  default void progress(WatchSignal.Progress progress) {}

  /** Called when changes were lost. */
  default void compacted(WatchSignal.Compacted compacted) {}
}
