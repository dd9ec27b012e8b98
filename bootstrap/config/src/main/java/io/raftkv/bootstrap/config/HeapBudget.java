package io.raftkv.bootstrap.config;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import io.raftkv.application.budget.ResponseLimits;
import io.raftkv.domain.mvcc.MemoryEstimate;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.EnumSet;
import java.util.Set;

/**
 * The division of a server's heap, in bytes. No other class of the server knows the heap's size.
 *
 * <p>The server itself, the keys, their history, the requests and their queues come first. The
 * {@link Buffer buffers} divide what is left. Everything fits at the same time, with these
 * overlaps:
 *
 * <ul>
 *   <li>The history is a part of the old values that a snapshot may keep.
 *   <li>The cache of single keys shares its values with the keys.
 *   <li>Leaders and followers use the same {@link Buffer#ENTRIES}.
 *   <li>The two reserves for small writes, of at most 256 KiB each, are the server's own memory.
 *   <li>One response that cannot be divided borrows what the keys leave of their quota.
 * </ul>
 *
 * @param maxBytes the largest size of the heap
 * @param heapBytes the part of it that values can fill
 */
public record HeapBudget(long maxBytes, long heapBytes, Configuration configuration) {
  /** A little less than the 2 GiB that a protobuf message may have. */
  private static final long MESSAGE_BYTES_MAX = 2_000_000_000;

  /** The memory of a server without keys, with some room to work. */
  private static final long SERVER_BYTES = 32L << 20;

  /** The memory that the keys of a cluster's node leave to its further buffers. */
  private static final long NODE_BYTES = 32L << 20;

  /** The regions for requests that are so large that each of their copies takes a whole one. */
  private static final int REQUEST_REGIONS = 8;

  private static final long BUDGET_BYTES_MIN = 64L << 20;

  private static final long NO_MAX = Long.MAX_VALUE;

  /** A share of what the keys leave, by its number of parts and its greatest limit. */
  public enum Buffer {
    /** The old values that a snapshot keeps beyond the history. */
    SNAPSHOT(6, NO_MAX),
    /** The responses under way, in all APIs. */
    RESPONSES(12, MESSAGE_BYTES_MAX),
    /** The events that the clients of watches have not read. */
    EVENTS(4, NO_MAX),
    /** The writes that wait for their outcome, in all groups. */
    WRITES(12, 96 << 20),
    /** The values that wait for their files. Each young collection may have to copy them. */
    UNWRITTEN_VALUES(3, 32 << 20),
    /** The cache of values on disk. */
    CACHED_VALUES(2, 32 << 20),

    /** The changes that are read ahead from the history, for watches that are behind. */
    WATCH_READS(1, 8 << 20),
    /** The values that are read ahead from their files. */
    READ_AHEAD(1, 16 << 20),
    /** The changes that watches have fetched from other nodes. Only clusters have the rest. */
    FETCHES(2, NO_MAX),
    /** The log entries that are not applied yet. */
    ENTRIES(21, NO_MAX),
    /** The cached log entries. */
    CACHED_ENTRIES(4, NO_MAX),
    /** The places of the entries in the logs of shards. */
    LOG_INDEXES(4, NO_MAX),
    /** The messages that wait for the network. */
    UNSENT(5, NO_MAX),
    /** The last bytes of the snapshots that are sent. The greatest limit suits two transfers. */
    TRANSFERS(3, 24 << 20);

    private final int parts;
    private final long bytesMax;

    Buffer(int parts, long bytesMax) {
      this.parts = parts;
      this.bytesMax = bytesMax;
    }
  }

  /** Returns the largest size of this process's heap. */
  public static long processBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  /** Returns the budget for this process and its garbage collector. */
  public static HeapBudget ofThisProcess(Configuration configuration) {
    long given = configuration.value(Settings.MEMORY_BUDGET);
    return of(given == 0 ? processBytes() : given, regionBytes(), configuration);
  }

  static void check(Configuration configuration) throws ConfigException {
    long given = configuration.value(Settings.MEMORY_BUDGET);
    if (given != 0 && (given < BUDGET_BYTES_MIN || given > processBytes())) {
      throw configuration.error(
          Settings.MEMORY_BUDGET,
          "it must be at least 64 MiB, and at most the JVM's heap (-Xmx) of "
              + (processBytes() >> 20)
              + " MiB");
    }
  }

  /** Returns whether the largest values would waste room in the G1 regions of this process. */
  public static boolean losesRoomToRegions(Configuration configuration) {
    HeapBudget budget = ofThisProcess(configuration);
    return budget.heapBytes() < budget.maxBytes();
  }

  /**
   * Returns the budget for a process with the given heap.
   *
   * @param heapBytes the largest size of the heap
   * @param regionBytes the size of a G1 region; 0 for other collectors
   */
  public static HeapBudget of(long heapBytes, long regionBytes, Configuration configuration) {
    return new HeapBudget(
        heapBytes,
        fillable(heapBytes, regionBytes, EtcdSettings.plannedRequestBytes(configuration)),
        configuration);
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

  private boolean isInCluster() {
    return configuration.value(Settings.RAFT_ENABLED);
  }

  /** Returns the limit for keys and values in the heap. */
  public long quotaBytes() {
    long given = configuration.value(Settings.QUOTA_BYTES);
    return given == 0 ? safeQuotaBytes() : given;
  }

  /** Returns the most that keys and values may take without harm, however they are written. */
  public long safeQuotaBytes() {
    long besides = SERVER_BYTES + (isInCluster() ? NODE_BYTES : 0);
    return Math.max(heapBytes / 8, (heapBytes - besides) / 2);
  }

  /** Returns the limit for superseded values. */
  public long historyBytes() {
    return Math.min(configuration.historyBytes(), heapBytes / 8);
  }

  /** Returns the limit for superseded values while a snapshot is written, which needs them. */
  public long imageBytes() {
    return heapBytes / 8 + limit(Buffer.SNAPSHOT);
  }

  /** Returns the limit for the requests of all APIs. Eight of the largest size always fit. */
  public long requestBytes() {
    return Math.max(heapBytes / 16, 8 * EtcdSettings.plannedRequestBytes(configuration));
  }

  /** Returns the limit for the large requests from proxies that wait outside the heap. */
  public long proxyBytes() {
    return maxBytes / 16 * 3;
  }

  /** Returns the limit for the requests that wait for their turns at the store. */
  public long waitingBytes() {
    return Math.min(heapBytes / 16, leftBytes() / 5);
  }

  /** Returns the limit of a buffer that is the same with and without shards. */
  public long limit(Buffer buffer) {
    return limit(buffer, true);
  }

  /**
   * Returns the limit of a buffer. A limit that groups or connections share may be exceeded by
   * half, so that a stuck one stops no other. Such a limit is therefore lower than its share.
   */
  public long limit(Buffer buffer, boolean hasShards) {
    long share = Math.min(buffer.bytesMax, partBytes() * buffer.parts);
    return switch (buffer) {
      case UNSENT -> share * 2 / 3;
      case WRITES -> hasShards ? share * 2 / 3 : share;
      case ENTRIES -> hasShards ? share / 3 : share; // the node may lead and follow at once
      default -> share;
    };
  }

  private long partBytes() {
    return (leftBytes() - waitingBytes()) / buffers().stream().mapToInt(one -> one.parts).sum();
  }

  private long leftBytes() {
    long server = Math.min(SERVER_BYTES, heapBytes / 4);
    long left = heapBytes - server - safeQuotaBytes() - heapBytes / 8 - requestBytes();
    // Only requests that are too large for the heap leave less than an eighth.
    return Math.max(heapBytes / 8, left);
  }

  /** Returns the buffers that this node has. */
  Set<Buffer> buffers() {
    return EnumSet.range(Buffer.SNAPSHOT, isInCluster() ? Buffer.TRANSFERS : Buffer.READ_AHEAD);
  }

  /**
   * Returns the limits of responses. One that cannot be divided waits for its client outside the
   * heap, so it may take half of the memory that the heap leaves of the machine or container. Two
   * thirds of the heap hold all keys as JSON. The objects of the most keys take a quarter.
   */
  public ResponseLimits responses() {
    long machine =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    long possible = Math.min(heapBytes / 3 * 2, (machine - maxBytes) / 2);
    return new ResponseLimits(
        limit(Buffer.RESPONSES),
        limit(Buffer.EVENTS),
        Math.min(MESSAGE_BYTES_MAX, Math.max(heapBytes / 6, possible)),
        heapBytes / 3,
        Math.clamp(maxBytes / 1024, 20_000, Integer.MAX_VALUE - 1));
  }

  /** Returns the most memory for the copies in one page from other nodes. */
  public long remotePageBytes() {
    return maxBytes / 8;
  }

  /**
   * Returns the memory for the entries that shards write at once. The JVM allows a heap's size
   * outside the heap.
   */
  public long directBytes() {
    return maxBytes / 2;
  }
}
