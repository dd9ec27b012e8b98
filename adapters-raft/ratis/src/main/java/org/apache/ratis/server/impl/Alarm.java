package org.apache.ratis.server.impl;

import java.util.concurrent.Future;

/**
 * A timeout that is set again and again. Once stopped, it keeps nothing in the heap. Thread-safe.
 */
final class Alarm {
  static final long SLOT_MILLIS = 200;

  private Future<?> next;
  private boolean isStopped;

  /** Runs the task as {@link GroupThreads#after} does. The previous task must have begun. */
  void set(long millis, Runnable task) {
    setNanos(millis * 1_000_000, task);
  }

  /** Runs the task up to {@link #SLOT_MILLIS} early, so that many groups share a wake-up. */
  void setEarly(long millis, Runnable task) {
    long nanos = millis * 1_000_000;
    setNanos(nanos - Math.floorMod(System.nanoTime() + nanos, SLOT_MILLIS * 1_000_000), task);
  }

  private synchronized void setNanos(long nanos, Runnable task) {
    if (!isStopped) {
      next = GroupThreads.after(nanos, task);
    }
  }

  synchronized void stop() {
    isStopped = true;
    if (next != null) {
      next.cancel(false);
    }
  }
}
