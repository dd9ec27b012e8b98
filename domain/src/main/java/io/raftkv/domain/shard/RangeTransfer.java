package io.raftkv.domain.shard;

/**
 * Identifies one of the two transfers of a shard's keys: to its own group, or later away from it.
 *
 * @param shard the id of the shard
 */
public record RangeTransfer(long shard, boolean back) {
  /** Rejects an impossible id. */
  public RangeTransfer {
    if (shard < 1) {
      throw new IllegalArgumentException("an impossible id of a shard");
    }
  }
}
