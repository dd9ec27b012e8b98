package org.apache.ratis.util;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A signal for which one thread waits. Any thread may send it.
 *
 * <p>This class replaces Ratis's class of the same name, which loses a signal that comes just
 * before the wait. Each apply thread therefore polls ten times a second. This class keeps the
 * signal, and lets an idle apply thread sleep.
 */
public final class AwaitForSignal {
  /** Ratis signals each commit, each installed snapshot and the stop. This poll is a safeguard. */
  private static final long APPLY_POLL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Semaphore signals = new Semaphore(0);
  private final long waitNanosMin;

  public AwaitForSignal(Object name) {
    waitNanosMin = name.toString().endsWith("StateMachineUpdater") ? APPLY_POLL_NANOS : 0;
  }

  /** Waits for a signal, and returns whether one has come since the last wait. */
  public boolean await(long time, TimeUnit unit) throws InterruptedException {
    if (!signals.tryAcquire(Math.max(unit.toNanos(time), waitNanosMin), TimeUnit.NANOSECONDS)) {
      return false;
    }
    signals.drainPermits();
    return true;
  }

  /** Ends the present wait, or the next one. Does not block. */
  public void signal() {
    if (signals.availablePermits() == 0) {
      signals.release();
    }
  }
}
