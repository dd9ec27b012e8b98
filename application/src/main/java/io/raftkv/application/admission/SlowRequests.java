package io.raftkv.application.admission;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Decides which slow requests get a line in the log: a few a minute. If all requests are slow, a
 * line for each would only add to the load. Thread-safe.
 */
public final class SlowRequests {
  /** The result of {@link #leftOut} for a request that gets no line. */
  public static final long SILENT = -1;

  /** An instance for which no request is slow, however long it takes. */
  public static final SlowRequests NONE = new SlowRequests(Duration.ZERO, () -> 0);

  private static final int PER_MINUTE = 20;
  private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();

  private final long leastNanos;
  private final LongSupplier nanoTime;
  // Guarded by this.
  private long minuteBegan;
  private int logged;
  private long suppressed;

  /**
   * Creates an instance that has seen no request.
   *
   * @param least the shortest time that a slow request takes; zero if no request is slow
   * @param nanoTime a monotonic clock in nanoseconds
   */
  public SlowRequests(Duration least, LongSupplier nanoTime) {
    this.leastNanos = least.isZero() ? Long.MAX_VALUE : least.toNanos();
    this.nanoTime = nanoTime;
    this.minuteBegan = nanoTime.getAsLong();
  }

  /**
   * Decides whether a request that took this long gets a line in the log.
   *
   * @return {@link #SILENT} if not; otherwise the number of slow requests that got no line since
   *     the last one that did
   */
  public long leftOut(long nanos) {
    return nanos < leastNanos ? SILENT : slow();
  }

  /**
   * Returns the line for a slow request.
   *
   * @param request the text that describes any request
   * @param leftOut the result of {@link #leftOut}, but not {@link #SILENT}
   */
  public static String line(String request, long leftOut) {
    return leftOut == 0
        ? "slow " + request
        : "slow " + request + "; " + leftOut + " more since the last such line";
  }

  private synchronized long slow() {
    long now = nanoTime.getAsLong();
    if (now - minuteBegan >= MINUTE_NANOS) {
      minuteBegan = now;
      logged = 0;
    }
    if (logged == PER_MINUTE) {
      suppressed++;
      return SILENT;
    }
    logged++;
    long before = suppressed;
    suppressed = 0;
    return before;
  }
}
