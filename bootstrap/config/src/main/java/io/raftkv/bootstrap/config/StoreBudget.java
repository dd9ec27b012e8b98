package io.raftkv.bootstrap.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * The place of a node's large values, and the limits that follow from it, in bytes.
 *
 * @param quotaBytes the limit for keys and values, wherever they lie
 * @param heapQuotaBytes the limit for keys and values in the heap
 * @param diskShareBytes the size by which value files and their history are planned. It is below
 *     the quota only on a small disk, and 0 if all values lie in the heap.
 * @param historyBytes the limit for the history in the heap
 */
public record StoreBudget(
    Mode mode, long quotaBytes, long heapQuotaBytes, long diskShareBytes, long historyBytes) {
  private static final long AUTOMATIC_BYTES_MAX = 20L << 30;

  /** History and garbage can triple the store. The fourth part is for the log and snapshots. */
  private static final int DISK_PARTS = 4;

  /** The place of the large values, with its reason. */
  public enum Mode {
    DISK_BY_SETTING,
    DISK_BY_DEFAULT,
    HEAP_BY_SETTING,
    /** The folder has only run without value files, and an older version can still read it. */
    HEAP_BY_FOLDER
  }

  /**
   * Decides where the values lie.
   *
   * @param isNew whether no server has run with the data folder
   * @param hadValuesOnDisk whether the folder has run with values on disk
   * @param roomBytes the free space of the disk, plus the size of the folder's files
   */
  public static StoreBudget of(
      Configuration configuration,
      HeapBudget heap,
      boolean isNew,
      boolean hadValuesOnDisk,
      long roomBytes) {
    Mode mode = mode(configuration, isNew, hadValuesOnDisk);
    long inHeap = heap.quotaBytes();
    long history = heap.historyBytes();
    LongUnaryOperator historyOnDisk =
        share ->
            configuration.isSet(Settings.HISTORY_BYTES) ? history : Math.min(history, share / 2);
    return switch (mode) {
      case HEAP_BY_SETTING, HEAP_BY_FOLDER -> new StoreBudget(mode, inHeap, inHeap, 0, history);
      case DISK_BY_SETTING -> {
        long given = configuration.value(Settings.DISK_QUOTA_BYTES).orElseThrow();
        yield new StoreBudget(mode, given, inHeap, given, historyOnDisk.applyAsLong(given));
      }
      case DISK_BY_DEFAULT -> {
        long share = Math.min(AUTOMATIC_BYTES_MAX, roomBytes / DISK_PARTS);
        yield new StoreBudget(
            mode, Math.max(share, inHeap), inHeap, share, historyOnDisk.applyAsLong(share));
      }
    };
  }

  private static Mode mode(Configuration configuration, boolean isNew, boolean hadValuesOnDisk) {
    Optional<Long> given = configuration.value(Settings.DISK_QUOTA_BYTES);
    if (given.isPresent()) {
      return given.get() == 0 ? Mode.HEAP_BY_SETTING : Mode.DISK_BY_SETTING;
    }
    if (hadValuesOnDisk) {
      return Mode.DISK_BY_DEFAULT; // the store may be larger than the heap
    }
    if (configuration.value(Settings.QUOTA_BYTES) != 0 && !(isNew && joins(configuration))) {
      return Mode.HEAP_BY_SETTING;
    }
    return isNew ? Mode.DISK_BY_DEFAULT : Mode.HEAP_BY_FOLDER;
  }

  /**
   * Returns whether the node joins a cluster that others have created. That store may have values
   * on disk, and so exceed the heap's quota. If it has none, its members limit it.
   */
  private static boolean joins(Configuration configuration) {
    return configuration.value(MemberSettings.AWAIT_ADMISSION)
        || (!configuration.value(Settings.JOIN_ADDR).isEmpty()
            && !configuration
                .value(Settings.INITIAL_CLUSTER)
                .containsKey(configuration.value(Settings.NODE_ID)));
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

  /** Returns whether large values lie in files. */
  public boolean isOnDisk() {
    return mode == Mode.DISK_BY_SETTING || mode == Mode.DISK_BY_DEFAULT;
  }

  /**
   * Returns how many bytes of a value on disk count as one byte of history. One limit thus bounds
   * the history in the heap and on disk, where it may take half of the disk share.
   */
  public double historyDivisor() {
    return Math.max(1, diskShareBytes / 2.0 / Math.max(1, historyBytes));
  }

  /** Returns the limit for the history's blocks while the keys leave them all of their room. */
  public long blockBytes() {
    return historyBytes == 0 ? 0 : historyBytes + (long) (diskShareBytes / historyDivisor());
  }
}
