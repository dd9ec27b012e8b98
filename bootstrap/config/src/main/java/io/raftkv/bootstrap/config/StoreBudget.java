package io.raftkv.bootstrap.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The place of a node's large values, and the limits that follow from it, in bytes.
 *
 * @param isOnDisk false only if {@code storage.disk_quota_bytes} is 0
 * @param quotaBytes the limit for keys and values, wherever they lie
 * @param heapQuotaBytes the limit for keys and values in the heap
 * @param diskShareBytes the size by which value files and their history are planned. It is below
 *     the quota only on a small disk, and 0 if all values lie in the heap.
 * @param historyBytes the limit for the history in the heap
 */
public record StoreBudget(
    boolean isOnDisk,
    long quotaBytes,
    long heapQuotaBytes,
    long diskShareBytes,
    long historyBytes) {
  private static final long AUTOMATIC_BYTES_MAX = 20L << 30;

  /** History and garbage can triple the store. The fourth part is for the log and snapshots. */
  private static final int DISK_PARTS = 4;

  /**
   * Decides where the values lie.
   *
   * @param roomBytes the free space of the disk, plus the size of the folder's files
   */
  public static StoreBudget of(Configuration configuration, HeapBudget heap, long roomBytes) {

    Optional<Long> given = configuration.value(Settings.DISK_QUOTA_BYTES);
    long inHeap = heap.quotaBytes();
    long history = heap.historyBytes();
    if (given.equals(Optional.of(0L))) {
      return new StoreBudget(false, inHeap, inHeap, 0, history);
    }
    long share = given.orElse(Math.min(AUTOMATIC_BYTES_MAX, roomBytes / DISK_PARTS));
    return new StoreBudget(
        true,
        given.orElse(Math.max(share, inHeap)),
        inHeap,
        share,
        configuration.isSet(Settings.HISTORY_BYTES) ? history : Math.min(history, share / 2));
  }

  /**
   * Returns what an operator does to give a store of these sizes more room. It names each limit
   * that is two thirds used, because that one would raise the next alarm.
   */
  public String cure(HeapBudget heap, long storeBytes, long bytesInHeap) {
    String larger =
        heap.configuration().value(Settings.MEMORY_BUDGET) == 0
            ? "a larger heap (-Xmx in KVSTORE_OPTS)"
            : "a larger performance.memory_budget";
    List<String> needs = new ArrayList<>();
    if (isOnDisk() && storeBytes >= quotaBytes / 3 * 2) {
      needs.add("storage.disk_quota_bytes above " + quotaBytes);
    }
    if (bytesInHeap >= heapQuotaBytes / 3 * 2) {
      needs.add(
          heap.configuration().value(Settings.QUOTA_BYTES) == 0
              ? larger
              : "storage.quota_bytes above "
                  + heapQuotaBytes
                  + "; more than "
                  + heap.safeQuotaBytes()
                  + " needs "
                  + larger);
    }
    return "restart each node with " + String.join(" and ", needs);
  }

  /**
   * Returns how many bytes of a value on disk count as one byte of history. One limit thus bounds
   * the history in the heap and on disk, where it may take half of the disk share.
   */
  public double historyDivisor() {
    return Math.max(1, diskShareBytes / 2.0 / Math.max(1, historyBytes));
  }

  /**
   * Returns the limit for the history's blocks while the keys leave them all of their room. In the
   * heap, they leave a quarter of the history's memory to its newest records.
   */
  public long blockBytes() {
    if (!isOnDisk) {
      return historyBytes / 4 * 3;
    }
    return historyBytes == 0 ? 0 : historyBytes + (long) (diskShareBytes / historyDivisor());
  }
}
