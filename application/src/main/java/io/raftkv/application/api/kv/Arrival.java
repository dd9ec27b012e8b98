package io.raftkv.application.api.kv;

import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.RangeTransfer;

/**
 * A transfer that has brought keys to a group. The group that has released the keys has their
 * earlier history, and serves it within the limits that are named here. Only routers see this.
 *
 * @param retained whether the caller may read revisions that clients have compacted
 * @param oldestRevision the oldest revision that the later owners let the caller read; 0 for any
 * @param oldestMillis the same limit as a time, since a merge joins unrelated revisions
 * @param storeRevision the revision of the group that serves the keys now
 */
public record Arrival(
    RangeTransfer transfer,
    KeyRange range,
    boolean retained,
    long oldestRevision,
    long oldestMillis,
    long storeRevision) {}
