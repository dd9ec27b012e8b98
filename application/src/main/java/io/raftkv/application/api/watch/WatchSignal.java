package io.raftkv.application.api.watch;

import io.raftkv.application.api.Refusal;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import java.util.List;

/**
 * A signal to a watcher. The signals come in this order: opened, initial keys if asked for, changes
 * and progress, ended.
 */
public sealed interface WatchSignal {
  /**
   * The watch is open.
   *
   * @param revision the last revision before the watch, which reports everything after it
   */
  record Opened(long revision) implements WatchSignal {}

  /**
   * A part of the keys as they were when the watch began.
   *
   * @param revision the revision at which the keys were read
   * @param last whether this is the last part
   */
  record Initial(long revision, List<KeyEntry> entries, boolean last) implements WatchSignal {
    public Initial {
      entries = List.copyOf(entries);
    }
  }

  /**
   * One revision changed watched keys.
   *
   * @param of all changes of the revision
   * @param shown the changes that the watcher is to see, in order; not empty
   */
  record Changed(Changes of, List<KeyChange> shown) implements WatchSignal {}

  /**
   * The watcher has received everything up to this revision.
   *
   * @param revision a revision after which the watch can be resumed
   */
  record Progress(long revision) implements WatchSignal {}

  /** The last signal, which says why the watch has ended. */
  sealed interface Ended extends WatchSignal {}

  /**
   * The history that the watch needs is gone. Either the watch began too far back, or the watcher
   * took its signals too slowly.
   *
   * @param resumeRevision the next revision that the watcher should have received; 0 if the watch
   *     must begin again with the current keys
   * @param oldestRevision the oldest revision at which a watch can begin; 0 if there is none,
   *     because the keys are in several shards
   */
  record Compacted(long resumeRevision, long oldestRevision) implements Ended {
    /** The end of a watch over several shards, for which no single revision stands. */
    public static final Compacted OVER_SHARDS = new Compacted(0, 0);
  }

  /** The caller may not watch these keys, or no longer may. */
  record Denied(Denial why) implements Ended {}

  /** The caller's token has expired. */
  record TokenExpired() implements Ended {}

  /** This node does not serve the watch, or no longer does. Another node may. */
  record Refused(Refusal why) implements Ended {}

  /** The watch failed because of an error in the server. The server's log describes the error. */
  record Failed() implements Ended {}
}
