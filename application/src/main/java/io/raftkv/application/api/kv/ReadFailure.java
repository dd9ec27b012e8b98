package io.raftkv.application.api.kv;

import io.raftkv.application.api.Refusal;
import io.raftkv.domain.access.Denial;

/** The reason why a read of one key, or of a page of keys, returned nothing. */
public sealed interface ReadFailure extends ReadReply, PageReply, HistoryReply {
  /** The revision is no longer kept. The oldest kept revision is {@code oldestRevision}. */
  record Compacted(long oldestRevision) implements ReadFailure {}

  /** The store has not reached the revision yet. */
  record NotYet(long storeRevision) implements ReadFailure {}

  /** The time is before the kept history. The components name the oldest that can be read. */
  record TimeCompacted(long oldestMillis, long oldestRevision) implements ReadFailure {}

  /** The store's clock has not passed the time yet. */
  record FutureTime(long nowMillis) implements ReadFailure {}

  /** The caller may not read the keys. The reply does not reveal whether they exist. */
  record Denied(Denial why) implements ReadFailure {}

  /** The node did not serve the read. */
  record Refused(Refusal why) implements ReadFailure {}

  /** This node's history of these revisions cannot be read, until another node has replaced it. */
  record Damaged(long firstRevision, long lastRevision) implements ReadFailure {}
}
