package io.raftkv.domain.shard;

import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import java.util.List;

/**
 * An entry of a group's state that records the ownership of ranges, the shard map, or an intent.
 */
public sealed interface ShardEntry
    permits ShardEntry.OwnedRanges,
        ShardEntry.LastId,
        ShardEntry.NoSplitRange,
        ShardEntry.CompletedTransfer,
        ShardEntry.PrepareGate,
        ShardEntry.LeaseShard,
        ShardEntry.KeepsExpired,
        ShardEntry.RequiresFences,
        Shard,
        TxnIntent {
  /**
   * The keys that the group serves. A group without this entry serves all keys.
   *
   * @param epoch the latest epoch of a transfer to this group; 0 if there was none
   */
  record OwnedRanges(KeyRanges ownedRanges, long epoch) implements ShardEntry {
    /** Rejects a negative epoch. */
    public OwnedRanges {
      if (epoch < 0) {
        throw new IllegalArgumentException("a negative attempt");
      }
    }
  }

  /** The highest id that a shard has had. It is never used again. */
  record LastId(long id) implements ShardEntry {
    /** Rejects an impossible id. */
    public LastId {
      if (id < 1) {
        throw new IllegalArgumentException("an impossible id of a shard");
      }
    }
  }

  /**
   * Keys that always stay in one group.
   *
   * @param quotaBytes the memory that the keys may use while they are a shard of their own; 0 for
   *     no limit of their own
   */
  record NoSplitRange(KeyRange range, long quotaBytes) implements ShardEntry {
    /** Brings the range into its usual form. Rejects impossible values. */
    public NoSplitRange {
      List<KeyRange> parts = KeyRanges.of(List.of(range)).parts();
      if (parts.isEmpty() || quotaBytes < 0) {
        throw new IllegalArgumentException("impossible keys to keep together");
      }
      range = parts.getFirst();
    }
  }

  /**
   * A transfer that has ended lately. Clients may still repeat writes that only its source
   * remembers. A cancelled merge counts as a transfer from the shard to itself.
   *
   * @param source the group that had the keys before
   * @param epoch the epoch in which the source gave the keys away
   */
  record CompletedTransfer(KeyRange range, long source, long epoch, long atMillis)
      implements ShardEntry {}

  /**
   * The gate that counts a group's prepares, and can pause them.
   *
   * @param granted the number of intents that the group has ever granted
   * @param pausedUntilMillis the replicated time before which the group grants no more
   */
  record PrepareGate(long granted, long pausedUntilMillis) implements ShardEntry {}

  /** The note that the group has applied {@link ShardCommand.KeepExpired}. */
  record KeepsExpired() implements ShardEntry {}

  /** The note that the group has applied {@link ShardCommand.RequireFences}. */
  record RequiresFences() implements ShardEntry {}

  /** The first group's note that a shard may have a copy of a lease. */
  record LeaseShard(long lease, long shard) implements ShardEntry {}
}
