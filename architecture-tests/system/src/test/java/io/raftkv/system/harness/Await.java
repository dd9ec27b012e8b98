package io.raftkv.system.harness;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Polls with a deadline. */
public final class Await {
  private static final long SHORTEST = Duration.ofMillis(10).toNanos();
  private static final long LONGEST = Duration.ofMillis(100).toNanos();

  private Await() {}

  /** Looks for a value that may not exist yet. */
  @FunctionalInterface
  public interface Probe<T> {
    /** Returns the value. Until the value exists, returns null or throws an {@link IOException}. */
    @Nullable T poll() throws IOException;
  }

  /** Checks a condition. */
  @FunctionalInterface
  public interface Condition {
    /**
     * Returns whether the condition holds. An {@link IOException} means that it does not hold yet.
     */
    boolean holds() throws IOException;
  }

  /**
   * Polls until the probe returns a value, and returns that value.
   *
   * @param what the expected value, for the error message
   * @throws AssertionError if the probe returns no value in time
   */
  public static <T> T value(Duration timeout, String what, Probe<T> probe) {
    long begun = System.nanoTime();
    long deadline = begun + timeout.toNanos();
    IOException last = null;
    do {
      try {
        T value = probe.poll();
        if (value != null) {
          return value;
        }
        last = null;
      } catch (IOException notYet) {
        last = notYet;
      }
      // The pauses grow with the waiting time, because each check takes time that the nodes need.
      park(Math.clamp((System.nanoTime() - begun) / 10, SHORTEST, LONGEST));
    } while (System.nanoTime() < deadline);
    String why = last == null ? "" : "; the last look failed by " + last;
    throw new AssertionError("not within " + timeout + ": " + what + why, last);
  }

  /**
   * Polls until the condition holds.
   *
   * @throws AssertionError if the condition does not hold in time
   */
  public static void until(Duration timeout, String what, Condition condition) {
    value(timeout, what, () -> condition.holds() ? Boolean.TRUE : null);
  }

  /** Lets time pass as part of a test's course. To wait for a condition, use {@link #until}. */
  public static void pass(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    for (long left = time.toNanos(); left > 0; left = end - System.nanoTime()) {
      park(left);
    }
  }

  private static void park(long nanos) {
    LockSupport.parkNanos(nanos);
    if (Thread.currentThread().isInterrupted()) {
      throw new IllegalStateException("interrupted while waiting");
    }
  }
}
