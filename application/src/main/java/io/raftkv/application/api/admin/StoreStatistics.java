package io.raftkv.application.api.admin;

/**
 * The counters of a store since its start, and its current sizes.
 *
 * @param puts the number of puts, including those in batches
 * @param deletes the number of deletes, including those in batches
 * @param memoryBytes the approximate memory that keys and remembered requests use; values on disk
 *     count as if they were in memory
 * @param quotaBytes the limit for that; beyond it, writes that add data are refused
 * @param heap the part that lies in the heap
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
    Cache cache,
    Heap heap) {

  /** Stands for the revision while the node could only name a lower one than it has shown. */
  public static final long UNKNOWN_REVISION = -1;

  /**
   * Returns the size at which the store refuses writes, if it keeps its mix of small and large
   * values. Small values fill the heap long before the quota for the disk.
   */
  public long limitBytes() {
    double sizePerHeapByte = heap.bytes() == 0 ? 1 : (double) memoryBytes / heap.bytes();
    return Math.min(quotaBytes, (long) (sizePerHeapByte * heap.quotaBytes()));
  }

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
        cache,
        heap);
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
        cache,
        heap);
  }

  /** The bytes that keys and remembered requests take in the heap, and the most that they may. */
  public record Heap(long bytes, long quotaBytes) {
    /** Returns what is left of the quota; 0 if nothing is. */
    public long unusedBytes() {
      return Math.max(0, quotaBytes - bytes);
    }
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
