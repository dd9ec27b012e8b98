package io.raftkv.application.admission;

import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.load.Client;
import io.raftkv.application.load.SlowRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/**
 * Keeps the latest slow requests, and decides which get a line in the log: a few a minute. If all
 * requests are slow, a line for each would only add to the load. Thread-safe.
 */
public final class SlowRequests {
  /** The result of {@link #leftOut} for a request that gets no line. */
  public static final long SILENT = -1;

  /** An instance for which no request is slow, however long it takes. */
  public static final SlowRequests NONE = new SlowRequests(Duration.ZERO, () -> 0);

  private static final int PER_MINUTE = 20;
  private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();

  private static final long KEPT_FROM_NANOS = Duration.ofMillis(100).toNanos();
  private static final long KEPT_FOR_NANOS = 15 * MINUTE_NANOS;
  private static final int KEPT_CLIENTS = 16;
  private static final int KEPT_PER_CLIENT = 16;

  private record Kept(long endNanos, SlowRequest request) {}

  private final long leastNanos;
  private final LongSupplier nanoTime;
  // Guarded by this.
  private final SequencedMap<Client, List<Kept>> kept = new LinkedHashMap<>(); // oldest first
  private long minuteBegan;
  private int logged;
  private long suppressed;

  /**
   * Creates an instance that has seen no request.
   *
   * @param least the shortest time of a request in the log; zero if no request is slow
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

  /** Returns whether to {@link #keep} a request that took this long. */
  public boolean keeps(long nanos) {
    return nanos >= KEPT_FROM_NANOS && leastNanos != Long.MAX_VALUE;
  }

  /** Keeps a request that ends now. A known client replaces only its own requests. */
  public void keep(ClientRequest request, String method, String status, long nanos) {
    SlowRequest slow = request.timer().describe(request.connection().port(), method, status, nanos);
    if (slow != null) {
      add(slow);
    }
  }

  private synchronized void add(SlowRequest request) {
    Client client = request.client().withoutPort();
    List<Kept> own = Objects.requireNonNullElseGet(kept.get(client), ArrayList::new);
    own.add(new Kept(nanoTime.getAsLong(), request));
    if (own.size() > KEPT_PER_CLIENT) {
      own.remove(indexToDrop(own));
    }
    kept.putLast(client, own);
    if (kept.size() > KEPT_CLIENTS) {
      kept.pollFirstEntry();
    }
  }

  /** Finds the oldest request whose connection has a later one, or else the oldest of all. */
  private static int indexToDrop(List<Kept> own) {
    for (int i = 0; i < own.size(); i++) {
      for (int later = i + 1; later < own.size(); later++) {
        if (own.get(i).request().client().port() == own.get(later).request().client().port()) {
          return i;
        }
      }
    }
    return 0;
  }

  /** Returns the kept requests of the last quarter of an hour. */
  synchronized List<SlowRequest.Seen> latest(String node) {
    long now = nanoTime.getAsLong();
    return kept.values().stream()
        .flatMap(List::stream)
        .map(one -> new SlowRequest.Seen(node, now - one.endNanos(), one.request()))
        .filter(seen -> seen.ageNanos() < KEPT_FOR_NANOS)
        .toList();
  }
}
