package io.raftkv.application.api.admin;

/**
 * The counters of a store since its start, and its current sizes.
 *
 * @param puts the number of puts, including those in batches
 * @param deletes the number of deletes, including those in batches
 * @param memoryBytes the approximate memory that keys and remembered requests use
 * @param quotaBytes the memory that these may use; beyond it, writes that add data are refused
 */
public record StoreStatistics(
    long gets,
    long puts,
    long deletes,
    long keyCount,
    long memoryBytes,
    long quotaBytes,
    long revision,
    long appliedIndex,
    String stateHash,
    Cache cache) {
  /** Stands for the revision while the node could only name a lower one than it has shown. */
  public static final long UNKNOWN_REVISION = -1;

  /** Returns the same statistics with the unknown revision. */
  public StoreStatistics withoutRevision() {
    return new StoreStatistics(
        gets,
        puts,
        deletes,
        keyCount,
        memoryBytes,
        quotaBytes,
        UNKNOWN_REVISION,
        appliedIndex,
        stateHash,
        cache);
  }

  /** Returns the same statistics of a store with this many more keys. */
  public StoreStatistics withMoreKeys(long keys) {
    return new StoreStatistics(
        gets,
        puts,
        deletes,
        keyCount + keys,
        memoryBytes,
        quotaBytes,
        revision,
        appliedIndex,
        stateHash,
        cache);
  }

  /** The counters of the point-read cache, all 0 while the cache is disabled. */
  public record Cache(long hits, long misses, long size, long evictions) {
    /** Returns the percentage of lookups that were hits, or 0 before the first lookup. */
    public double hitRatePercent() {
      long lookups = hits + misses;
      return lookups == 0 ? 0 : 100.0 * hits / lookups;
    }
  }
}
