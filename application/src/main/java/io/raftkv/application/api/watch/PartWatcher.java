package io.raftkv.application.api.watch;

import org.jspecify.annotations.Nullable;

/** A watcher that can take the changes of one revision in several parts. */
public interface PartWatcher extends Watcher {
  /**
   * Takes some changes of a revision. The last part comes through {@link #next}, whose rules also
   * apply here.
   *
   * @param after the position after the whole revision; null within one shard
   */
  void nextPart(WatchSignal.Changed part, @Nullable ResumeToken after);
}
