package io.raftkv.application.fairness;

import io.raftkv.application.batching.Adaptation;
import java.util.HashMap;
import java.util.Map;

/**
 * The state of a connection that sends more than its turns can serve, since its requests wait in
 * vain, are bound to, or find the queue full. Its queue is kept short, and the excess is refused on
 * arrival. Otherwise each refusal would cost almost as much time and memory as a served request.
 * Not thread-safe.
 */
final class Shedding {

  /** The number of ticks over which the rate of service is averaged. */
  private static final int AVERAGED_TICKS = 4;

  private static final long AVERAGED_NANOS = AVERAGED_TICKS * FairQueue.TICK.toNanos();
  private static final int CALM_TICKS = 10;

  /**
   * The part of its longest wait that a new request may expect to wait. The garbage collector
   * copies what waits.
   */
  private static final double WAIT_SHARE = 0.25;

  /** The size of the last refused request of each method. */
  private final Map<String, Long> refusedBytes = new HashMap<>();

  private long unreadBytes; // of the requests that have passed with their heads alone
  private long vainNanos;
  private long servedBytes; // within the averaged time
  private int calmTicks;

  void waitedInVain(long nanos) {
    vainNanos = Math.max(vainNanos, nanos);
    calmTicks = 0;
  }

  void served(long bytes) {
    servedBytes += bytes;
  }

  /** Decides on a request whose body is unread. It counts as the last refused one of its method. */
  boolean refusesHead(String method, long waitingBytes, long waitNanosMax) {
    Long bytes = refusedBytes.get(method);
    return bytes != null && isExcess(waitingBytes + Math.max(0, unreadBytes - bytes), waitNanosMax);
  }

  /** Notes that a request has passed with its head alone. */
  void expect(String method) {
    unreadBytes += refusedBytes.getOrDefault(method, 0L);
  }

  /** Notes that the body of a request has been read. */
  void read(String method) {
    unreadBytes = Math.max(0, unreadBytes - refusedBytes.getOrDefault(method, 0L));
  }

  /** Decides on a request that would wait behind so many bytes of its connection. */
  boolean refuses(String method, long bytes, long waitingBytes, long waitNanosMax) {
    boolean refuses = isExcess(waitingBytes * 2 / 3, waitNanosMax); // heads are refused first
    if (refuses) {
      refusedBytes.put(method, bytes);
    }
    return refuses;
  }

  /** Returns whether such requests are shed. One short deadline must not harm patient requests. */
  boolean concerns(long waitNanosMax) {
    return waitNanosMax / 2 <= vainNanos;
  }

  private boolean isExcess(long bytesAhead, long waitNanosMax) {
    if (!concerns(waitNanosMax)
        || bytesAhead <= WAIT_SHARE * waitNanosMax * servedBytes / AVERAGED_NANOS) {
      return false;
    }
    calmTicks = 0;
    return true;
  }

  /** Counts a tick, and returns whether the excess has ended. */
  boolean endsAtTick() {
    Adaptation.SHEDDING.note();
    servedBytes -= servedBytes / AVERAGED_TICKS;
    unreadBytes -= unreadBytes / AVERAGED_TICKS; // some never reach this queue
    return ++calmTicks > CALM_TICKS;
  }
}
