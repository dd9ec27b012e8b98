package io.raftkv.application.api.admin;

import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import java.util.Map;

/**
 * The change log of this store, for continuous backups and standby clusters. Any node serves it.
 * Thread-safe; blocks.
 */
public interface ChangeLog {
  /** The result of reading a change log. */
  sealed interface Reply {
    /**
     * The next records. The batch may begin before the position, and then has records that the
     * reader must skip. If the store has had another state at the position, the batch has no
     * records, and its end {@linkplain ChangePosition#contradicts contradicts} the position.
     */
    record Read(ChangeBatch batch) implements Reply {}

    /** The records after the position are lost. The reader needs a newer backup. */
    record Gap(String why) implements Reply {}

    /** Nothing can be read now; a later attempt may succeed. */
    record Unavailable(String why) implements Reply {}
  }

  /** Returns the store's identity, which the first call creates; 0 if that cannot be done now. */
  long storeId();

  /**
   * Returns about 4 MiB of records after a position, without waiting for new ones. One record may
   * have 48 MiB. A backup has the first position. Under load, a store with shards often returns
   * small {@code PARTIAL} batches.
   *
   * @param storeId the identity of the store that the position belongs to
   */
  Reply read(long storeId, ChangePosition after);

  /**
   * Returns the last entry by which this node, as a standby, has copied its primary; -1 if there is
   * none, or if a copy is under way. A copy leaves a gap. Never blocks.
   */
  default long completedCopyIndex() {
    return -1;
  }

  /**
   * Returns the revision of each group, after all writes that were acknowledged before the call. A
   * group that cannot confirm its revision has {@link Long#MAX_VALUE}.
   */
  default Map<Long, Long> revisions() {
    return Map.of(0L, Long.MAX_VALUE);
  }
}
