package io.raftkv.domain.command;

import org.jspecify.annotations.Nullable;

/**
 * The fencing conditions under which a group may apply an idempotent write. The write may be held
 * up for any time, while a retry is applied in another group. So they are checked when the write is
 * applied.
 *
 * @param nextEpoch the first transfer epoch that the sender's shard map did not know. A group that
 *     has taken part in it refuses the write: the keys may have left and returned
 * @param partOf the deletion over several shards of which the write is a part; null if the write is
 *     a whole request. A group that remembers the deletion as complete refuses the part
 */
public record Fence(long nextEpoch, @Nullable RequestId partOf) {
  /** The next epoch of a sender that states none. No group reaches it. */
  public static final long ANY_EPOCH = Long.MAX_VALUE;
}
