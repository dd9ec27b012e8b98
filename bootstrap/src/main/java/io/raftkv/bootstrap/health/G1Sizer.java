package io.raftkv.bootstrap.health;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.raftkv.application.batching.Adaptation;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.List;
import java.util.concurrent.Semaphore;

/**
 * Sizes G1's heap by its live data. G1 marks once the old generation fills a fixed part of the
 * heap. It then resizes the heap by a ratio of free to used memory, but the garbage still counts as
 * used. With a fixed ratio, the heap therefore either grows in each cycle, or shrinks until G1
 * marks all the time. This class keeps the ratio at the value that gives the right size. From Java
 * 26 on, G1 applies the ratio only after a periodic collection, as when a burst has ended. For one
 * thread.
 */
final class G1Sizer {
  static final String OLD_GENERATION = "G1 Old Gen";

  private static final String LEAST_FREE = "MinHeapFreeRatio";
  private static final String MOST_FREE = "MaxHeapFreeRatio";
  private static final String IDLE_INTERVAL = "G1PeriodicGCInterval";
  private static final String MARKING =
      Runtime.version().feature() >= 27 ? "G1IHOP" : "InitiatingHeapOccupancyPercent";

  /** The ratio that bin/kvstore sets. */
  private static final int LAUNCHER_PERCENT = 40;

  /** The least ratio, which leaves room for the collections that remove the garbage. */
  private static final int PERCENT_MIN = 5;

  /** The greatest ratio, in case the old generation grows much before the next tick. */
  private static final int PERCENT_MAX = 60;

  /** The factor by which the old generation may exceed the live data before G1 marks. */
  private static final double GROWTH = 1.25;

  /** The least garbage for a marking, which has a fixed cost. */
  private static final long GARBAGE_MIN = 32L << 20;

  /** The ticks after a marking in which garbage counts as live, so that markings stay apart. */
  private static final int SETTLING_TICKS = 2;

  /** The ticks after a marking in which the next one shows that the heap is not too large. */
  private static final int BUSY_TICKS = 3;

  /** A burst has ended once the old generation has grown by less than this in so many ticks. */
  private static final long QUIET_BYTES = 8L << 20;

  private static final int QUIET_TICKS = 15;

  /** The growth of the heap since the last trimming that is worth another one. */
  private static final double BURST_GROWTH = 1.25;

  /** The pauses of two markings. Only the second one finds the heap without its garbage. */
  private static final int TRIM_PAUSES = 4;

  private static final int TRIM_PERCENT = 30;
  private static final int TRIM_INTERVAL_MILLIS = 2_000;

  /** The ticks after which an idle server marks, since clients may have deleted much. */
  private static final int IDLE_TICKS = 600;

  private final long markingPercent;
  private long pausesBefore;

  private long ticksSinceMarking;

  private long leastBytes; // since the last marking
  private long quietTicks;
  private long quietFromBytes;
  private long trimmedBytes;
  private long pausesBeforeTrim;
  private boolean isTrimming;
  private boolean isMarkingDue;

  /** Creates the sizer of a heap that G1 marks when the old generation fills this percentage. */
  G1Sizer(long markingPercent, long heapBytes) {
    trimmedBytes = heapBytes;
    this.markingPercent = markingPercent;
  }

  /** Returns the task for this process. It does nothing unless G1 has the flags of bin/kvstore. */
  static HeapTrimmer.Task of(MemoryPoolMXBean old) {
    try {
      return task(old);
    } catch (IllegalArgumentException unknownFlag) {
      return () -> {}; // a later JVM may lack one of these flags
    }
  }

  private static HeapTrimmer.Task task(MemoryPoolMXBean old) {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    if (Boolean.parseBoolean(jvm.getVMOption("G1UseAdaptiveIHOP").getValue())
        || !Boolean.parseBoolean(jvm.getVMOption("ExplicitGCInvokesConcurrent").getValue())
        || flag(jvm, LEAST_FREE) != LAUNCHER_PERCENT
        || flag(jvm, MOST_FREE) != LAUNCHER_PERCENT) {
      return () -> {};
    }
    Runtime runtime = Runtime.getRuntime();
    long interval = flag(jvm, IDLE_INTERVAL);
    G1Sizer sizer = new G1Sizer(flag(jvm, MARKING), runtime.totalMemory());
    List<GarbageCollectorMXBean> markers =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(collector -> !collector.getName().contains("Young"))
            .toList();
    Semaphore marking = new Semaphore(1);
    return () -> {
      long pauses = markers.stream().mapToLong(GarbageCollectorMXBean::getCollectionCount).sum();
      int percent = sizer.freePercent(old.getUsage().getUsed(), runtime.totalMemory(), pauses);
      jvm.setVMOption(IDLE_INTERVAL, Long.toString(sizer.idleMillis(interval)));
      jvm.setVMOption(MOST_FREE, "100"); // the JVM refuses a least ratio above this one
      jvm.setVMOption(LEAST_FREE, Integer.toString(percent));
      if (sizer.mayShrink()) {
        jvm.setVMOption(MOST_FREE, Integer.toString(percent));
      }
      if (sizer.isMarkingDue() && marking.tryAcquire()) {
        Adaptation.HEAP_COLLECTION.note();
        Thread.ofPlatform()
            .daemon()
            .name("raftkv-marking")
            .start(
                () -> {
                  System.gc(); // returns when the marking has ended
                  marking.release();
                });
      }
    };
  }

  private static long flag(HotSpotDiagnosticMXBean jvm, String name) {
    return Long.parseLong(jvm.getVMOption(name).getValue());
  }

  /**
   * Returns the percentage of the heap that a marking before the next tick should leave free.
   *
   * @param usedBytes the size of the old generation, with its garbage
   * @param markingPauses a count that rises by two with each marking
   */
  int freePercent(long usedBytes, long heapBytes, long markingPauses) {
    ticksSinceMarking = markingPauses == pausesBefore ? ticksSinceMarking + 1 : 1;
    pausesBefore = markingPauses;
    leastBytes = ticksSinceMarking == 1 ? usedBytes : Math.min(leastBytes, usedBytes);
    planTrimming(usedBytes, heapBytes, markingPauses);
    long live = ticksSinceMarking <= SETTLING_TICKS ? usedBytes : leastBytes;
    double markedBytes = Math.max(GROWTH * live, (double) live + GARBAGE_MIN);
    isMarkingDue =
        ticksSinceMarking > BUSY_TICKS
            && usedBytes > markedBytes
            && 100 * usedBytes < markingPercent * heapBytes;
    if (isTrimming) {
      return TRIM_PERCENT;
    }
    return Math.clamp(
        Math.round(100 - markingPercent * usedBytes / markedBytes), PERCENT_MIN, PERCENT_MAX);
  }

  /** Returns whether that marking may make the heap smaller. */
  boolean mayShrink() {
    return isTrimming || ticksSinceMarking > BUSY_TICKS;
  }

  /**
   * Returns whether G1 should have marked by now. It adds a region whenever its pauses are
   * frequent, and each one postpones the marking.
   */
  boolean isMarkingDue() {
    return isMarkingDue;
  }

  /** Returns whether G1 should mark soon, to give back the memory of a burst. */
  boolean isTrimming() {
    return isTrimming;
  }

  /**
   * Returns the time without a collection after which G1 should mark; 0 for never.
   *
   * @param usual the time that the user has set
   */
  long idleMillis(long usual) {
    return isTrimming || (usual == 0 && ticksSinceMarking >= IDLE_TICKS)
        ? TRIM_INTERVAL_MILLIS
        : usual;
  }

  private void planTrimming(long usedBytes, long heapBytes, long markingPauses) {
    quietTicks = usedBytes > quietFromBytes + QUIET_BYTES ? 0 : quietTicks + 1;
    quietFromBytes = quietTicks == 0 ? usedBytes : Math.min(quietFromBytes, usedBytes);
    if (!isTrimming) {
      pausesBeforeTrim = markingPauses;
      trimmedBytes = Math.min(trimmedBytes, heapBytes);
    } else if (markingPauses >= pausesBeforeTrim + TRIM_PAUSES) {
      trimmedBytes = heapBytes;
    }
    isTrimming = quietTicks >= QUIET_TICKS && heapBytes > BURST_GROWTH * trimmedBytes;
  }
}
