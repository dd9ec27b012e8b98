package io.raftkv.system.simulation;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** A fault that is on for a time, and that threads can wait out. Thread-safe. */
final class Hold {
  private static final long POLL_NANOS = 1_000_000;

  private volatile long endNanos = System.nanoTime();

  void begin(Duration duration) {
    endNanos = System.nanoTime() + duration.toNanos();
  }

  void end() {
    begin(Duration.ZERO);
  }

  boolean isOn() {
    return System.nanoTime() - endNanos < 0;
  }

  /** Waits until the fault is over, or the thread is interrupted. */
  void await() {
    while (isOn() && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }
}
