package io.raftkv.client;

import java.time.Instant;
import java.util.List;

/** A signal of a watch. Immutable. */
public sealed interface WatchSignal {
  /**
   * The watch has begun, and reports all changes after this revision. Comes once, before all other
   * signals. Only {@link Compacted} can come earlier, if the requested revision is gone.
   */
  record Opened(long revision) implements WatchSignal {}

  /**
   * Keys as they were at a revision. The changes after that revision follow. Many keys take several
   * signals.
   *
   * @param first whether these are the first keys. A listener that keeps a copy of the keys must
   *     clear the copy each time
   * @param last whether these are the last keys, which complete the copy
   */
  record Initial(long revision, List<Entry> entries, boolean first, boolean last)
      implements WatchSignal {
    /** Copies the list. */
    public Initial {
      entries = List.copyOf(entries);
    }
  }

  /**
   * All changes of the watched keys in one revision. Each revision is reported once, and in order.
   * If the keys are in several shards, that holds for each shard and for each key, but revisions
   * may go back from one shard to another.
   *
   * @param index the index of the log entry
   * @param term the term of the log entry
   * @param proposedAt the time of the proposal, by the clock of the node that proposed it
   */
  record Changes(long revision, List<WatchEvent> events, long index, long term, Instant proposedAt)
      implements WatchSignal {
    /** Copies the list. */
    public Changes {
      events = List.copyOf(events);
    }
  }

  /** All changes up to this revision have been reported. */
  record Progress(long revision) implements WatchSignal {}

  /**
   * Changes were lost, because the store does not keep them any more. The watch now ends with the
   * error {@code compacted}. With {@link WatchQuery#restarting}, it continues with {@link Initial}
   * instead.
   *
   * @param resumeRevision the first revision that was not reported
   * @param oldestRevision the oldest revision whose changes the store keeps
   */
  record Compacted(long resumeRevision, long oldestRevision) implements WatchSignal {}
}
