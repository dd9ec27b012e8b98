package io.raftkv.testkit.fuzz;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** A meter of the heap that the current thread allocates. */
public final class Allocations {
  private static final ThreadMXBean THREADS =
      ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

  private final long start = THREADS.getCurrentThreadAllocatedBytes();

  public Allocations() {}

  /** Returns the bytes allocated since this meter was created, garbage included. */
  public long bytes() {
    return THREADS.getCurrentThreadAllocatedBytes() - start;
  }
}
