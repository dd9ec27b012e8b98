package io.raftkv.operator.rig;

import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Polls with a deadline. A failed request counts as "not yet", since tests kill servers. */
public final class Await {
  private static final Duration PAUSE = Duration.ofMillis(200);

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
    /** Returns whether the condition holds. An {@link IOException} means that it does not. */
    boolean holds() throws IOException;
  }

  /**
   * Polls until the probe returns a value, and returns that value.
   *
   * @param what the expected value, for the error message
   * @throws AssertionError if the probe returns no value in time
   */
  public static <T> T value(Duration timeout, String what, Probe<T> probe) {
    long deadline = System.nanoTime() + timeout.toNanos();
    Exception last;
    do {
      try {
        T value = probe.poll();
        if (value != null) {
          return value;
        }
        last = null;
      } catch (IOException | KubernetesClientException notYet) {
        last = notYet;
      }
      pass(PAUSE);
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

  /** Lets time pass, as the period of a loop. To wait for a condition, use {@link #until}. */
  public static void pass(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    for (long left = time.toNanos(); left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(left);
      if (Thread.currentThread().isInterrupted()) {
        throw new IllegalStateException("interrupted while waiting");
      }
    }
  }
}
