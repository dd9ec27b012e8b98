package io.raftkv.bootstrap.config;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import io.raftkv.domain.mvcc.MemoryEstimate;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;

/**
 * The parts of the heap that keys, history and queues may take, in bytes. They leave enough for a
 * full server to serve, write snapshots and restart.
 *
 * <p>The numbers come from tests of full servers with values of 100 bytes and of 900 kB. Clients
 * overwrote the values without a pause while one snapshot followed the other, and the servers were
 * killed and restarted. Keys in half of a 128 MB heap were too much; two fifths were not.
 *
 * @param heapBytes the part of the largest heap that values can fill
 */
public record HeapBudget(long heapBytes) {
  private static final long QUEUE_BYTES_MAX = 64L << 20;

  /** Each collection of the young generation may have to copy these values. */
  private static final long VALUE_BUFFER_BYTES_MAX = 32L << 20;

  /** A little less than the 2 GiB that a protobuf message may have. */
  private static final long MESSAGE_BYTES_MAX = 2_000_000_000;

  /** The memory of a server without keys, with some room to work. */
  private static final long SERVER_BYTES = 32L << 20;

  /** The additional memory of a cluster's node, for its newest log entries and for buffers. */
  private static final long NODE_BYTES = 32L << 20;

  /** The regions for requests that are so large that each of their copies takes a whole one. */
  private static final int REQUEST_REGIONS = 8;

  /** Returns the budget for this process and its garbage collector. */
  public static HeapBudget ofThisProcess(Configuration configuration) {
    return of(Runtime.getRuntime().maxMemory(), regionBytes(), configuration);
  }

  /**
   * Returns the budget for a process with the given heap.
   *
   * @param heapBytes the largest size of the heap
   * @param regionBytes the size of a G1 region; 0 for other collectors
   */
  public static HeapBudget of(long heapBytes, long regionBytes, Configuration configuration) {
    return new HeapBudget(
        fillable(heapBytes, regionBytes, EtcdSettings.plannedRequestBytes(configuration)));
  }

  /**
   * Returns how much of a heap values can fill. G1 gives whole regions to a value larger than half
   * a region, so at worst half of the heap is lost. With the launcher's regions, the {@link
   * MemoryEstimate} of such a value counts its regions, and only those of requests under way are
   * lost.
   *
   * @param regionBytes the size of a G1 region; 0 for other collectors
   * @param valueBytes the largest value
   */
  static long fillable(long heapBytes, long regionBytes, long valueBytes) {
    if (regionBytes == 0 || valueBytes < regionBytes / 2) {
      return heapBytes;
    }
    return regionBytes < MemoryEstimate.REGION_BYTES
        ? heapBytes / 2
        : Math.max(heapBytes / 2, heapBytes - REQUEST_REGIONS * regionBytes);
  }

  private static long regionBytes() {
    boolean isG1 =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .map(GarbageCollectorMXBean::getName)
            .anyMatch(name -> name.startsWith("G1"));
    return isG1
        ? Long.parseLong(
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("G1HeapRegionSize")
                .getValue())
        : 0;
  }

  /** Returns the memory of this machine or container besides the largest heap of this process. */
  public static long spareBytes() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize()
        - Runtime.getRuntime().maxMemory();
  }

  /** Returns the limit for values that wait for their files, and also that for their cache. */
  public long valueBufferBytes() {
    return Math.min(VALUE_BUFFER_BYTES_MAX, heapBytes / 32);
  }

  /** Returns the limit for keys and values in the heap. */
  public long quotaBytes(Configuration configuration) {
    long given = configuration.value(Settings.QUOTA_BYTES);
    return given == 0 ? safeQuotaBytes(configuration) : given;
  }

  /** Returns the most that keys and values may take without harm, however they are written. */
  public long safeQuotaBytes(Configuration configuration) {
    long besides = SERVER_BYTES + (configuration.value(Settings.RAFT_ENABLED) ? NODE_BYTES : 0);
    return Math.max(heapBytes / 8, (heapBytes - besides) / 2);
  }

  /** Returns the limit for superseded values. */
  public long historyBytes(Configuration configuration) {
    return Math.min(configuration.historyBytes(), heapBytes / 8);
  }

  /** Returns the limit for superseded values while a snapshot is written, which needs them. */
  public long imageBytes() {
    return heapBytes / 4;
  }

  /** Returns the limit for the responses in flight, in all APIs together. */
  public long responseBytes() {
    return Math.min(MESSAGE_BYTES_MAX, heapBytes / 8);
  }

  /**
   * Returns the limit for one response that cannot be divided. It waits for its client outside the
   * heap, so it may take half of the memory that the heap leaves. Two thirds of the heap hold all
   * keys as JSON.
   *
   * @param spareBytes the memory of the machine or container besides the largest heap
   */
  public long largestResponseBytes(long spareBytes) {
    long possible = Math.min(heapBytes / 3 * 2, spareBytes / 2);
    return Math.min(MESSAGE_BYTES_MAX, Math.max(heapBytes / 6, possible));
  }

  /** Returns the limit for writes that wait for the log. Beyond it, callers are refused at once. */
  public long queueBytes() {
    return Math.min(QUEUE_BYTES_MAX, heapBytes / 8);
  }
}
