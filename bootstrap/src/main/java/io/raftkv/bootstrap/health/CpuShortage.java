package io.raftkv.bootstrap.health;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Finds out whether this node is short of CPU time: its machine or container is nearly fully used,
 * and the node has a part in that. It measures only when asked, so an idle node pays nothing.
 * Thread-safe.
 */
public final class CpuShortage {
  static final long PERIOD_NANOS = 250_000_000;

  private static final double MACHINE_SHARE = 0.7;

  /** A node that uses less of the machine would free too little by larger batches. */
  private static final double OWN_SHARE = 0.1;

  private final int cores;
  private final LongSupplier nanoTime;
  private final LongSupplier ownNanos;
  private final DoubleSupplier machineLoad;
  private final AtomicLong measuredAt;
  private volatile long ownNanosBefore;
  private volatile boolean isShort;

  /**
   * Creates a measurement.
   *
   * @param ownNanos the CPU time of this process
   * @param machineLoad the used share of all cores since the last call; negative if unknown
   */
  CpuShortage(int cores, LongSupplier nanoTime, LongSupplier ownNanos, DoubleSupplier machineLoad) {
    this.cores = cores;
    this.nanoTime = nanoTime;
    this.ownNanos = ownNanos;
    this.machineLoad = machineLoad;
    measuredAt = new AtomicLong(nanoTime.getAsLong());
    ownNanosBefore = ownNanos.getAsLong();
  }

  public static CpuShortage ofThisProcess() {
    var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    return new CpuShortage(
        system.getAvailableProcessors(),
        System::nanoTime,
        system::getProcessCpuTime,
        system::getCpuLoad);
  }

  public boolean isShort() {
    long now = nanoTime.getAsLong();
    long before = measuredAt.get();
    if (now - before >= PERIOD_NANOS && measuredAt.compareAndSet(before, now)) {
      long own = ownNanos.getAsLong();
      isShort =
          own - ownNanosBefore >= OWN_SHARE * cores * (now - before)
              && machineLoad.getAsDouble() >= MACHINE_SHARE;
      ownNanosBefore = own;
    }
    return isShort;
  }
}
