package io.raftkv.application.api.kv;

import io.raftkv.application.api.Refusal;
import io.raftkv.domain.access.Denial;
import org.jspecify.annotations.Nullable;

/** The reason why a read of one key, or of a page of keys, returned nothing. */
public sealed interface ReadFailure
    extends ReadReply, PageReply, HistoryReply, ChangesReply, RevisionReply, SizesReply {
  /** The revision is no longer kept. The oldest kept revision is {@code oldestRevision}. */
  record Compacted(long oldestRevision, @Nullable Arrival arrival) implements ReadFailure {
    /** Creates the failure for a revision that no other group has. */
    public Compacted(long oldestRevision) {
      this(oldestRevision, null);
    }
  }

  /** The store has not reached the revision yet. */
  record NotYet(long storeRevision) implements ReadFailure {}

  /** The time is before the kept history. The components name the oldest that can be read. */
  record TimeCompacted(long oldestMillis, long oldestRevision, @Nullable Arrival arrival)
      implements ReadFailure {
    /** Creates the failure for a time that no other group has. */
    public TimeCompacted(long oldestMillis, long oldestRevision) {
      this(oldestMillis, oldestRevision, null);
    }
  }

  /** The store's clock has not passed the time yet. */
  record FutureTime(long nowMillis) implements ReadFailure {}

  /** A clock was wrong, so the time may mean any revision from the first to the last. */
  record AmbiguousTime(long firstRevision, long lastRevision) implements ReadFailure {}

  /** The caller may not read the keys. The reply does not reveal whether they exist. */
  record Denied(Denial why) implements ReadFailure {}

  /** The node did not serve the read. */
  record Refused(Refusal why) implements ReadFailure {}

  /** This node's history of these revisions cannot be read, until another node has replaced it. */
  record Damaged(long firstRevision, long lastRevision) implements ReadFailure {}
}
