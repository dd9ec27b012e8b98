package io.raftkv.application.api.watch;

import org.jspecify.annotations.Nullable;

/** A watcher that takes the earlier parts of a revision by a method of their own. */
public interface PartWatcher extends Watcher {
  /**
   * Takes some changes of a revision. The last part comes through {@link #next}, whose rules also
   * apply here.
   *
   * @param after the position after the whole revision; null within one shard
   */
  void nextPart(WatchSignal.Changed part, @Nullable ResumeToken after);
}
