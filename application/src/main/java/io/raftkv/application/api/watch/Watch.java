package io.raftkv.application.api.watch;

/** An open watch. Thread-safe; does not block. */
public interface Watch {
  /**
   * Notes that the watcher has become {@linkplain Watcher#isReady ready}. Call this method each
   * time that happens; an extra call does no harm. A call of {@link Watcher#pause} follows, even if
   * no signal is due, unless the watch ends.
   */
  void ready();

  /**
   * Asks for a {@link WatchSignal.Progress}, which comes once the watcher has received everything
   * that this node has applied. Watches of one replica that are up to date respond with the same
   * revision if they are asked during one call of a watcher.
   */
  void requestProgress();

  /**
   * Ends the watch. The watcher gets no more signals, except one that is being delivered at the
   * moment.
   */
  void cancel();
}
