package io.raftkv.application.budget;

import io.raftkv.application.budget.MemoryPool.Use;
import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.mvcc.KeyEntry;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The memory for all responses under way in a node, whichever API sends them. Each request has a
 * {@link Reservation}. Thread-safe; no method blocks.
 *
 * <p>An eighth of the budget is kept for small responses, so that they never wait for large ones.
 * Medium ones may borrow half of it. Responses wait in the order of their arrival. A response that
 * is larger than the budget is sent when no other large one is under way. While responses wait,
 * clients that read too slowly lose their connections.
 */
public final class ResponseBudget {
  /** The memory for the objects of one key in a response, in bytes. */
  public static final int KEY_BYTES = 280;

  /** The largest response that is not counted. The request's own objects take as much. */
  public static final int UNCOUNTED_BYTES = 2 << 10;

  /** The largest response that may use the part for small ones. */
  public static final int SMALL_BYTES = 64 << 10;

  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final long CHECK_MILLIS = 250;
  private static final long WATCH_CHECK_MILLIS = 5;

  /** The memory for events. It is apart, so that stalled watches never delay requests. */
  final MemoryPool watches;

  /** The pool of which each {@link JoinTurn} takes all. */
  final MemoryPool joins;

  /** The threads that read values from disk. */
  final Executor disk;

  private final MemoryPool small;
  private final MemoryPool large;
  private final ResponseLimits limits;
  private final long waitNanos;
  private final LongSupplier nanos;
  private final Executor threads;
  private final LongAdder refused = new LongAdder();
  private final LongAdder disconnected = new LongAdder();
  private volatile LongSupplier unusedQuota = () -> 0;

  /** A request that waits for memory. It continues on another thread, outside the lock. */
  private final class Waiter implements MemoryPool.Waiter {
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private final Reservation reservation;
    private final OptionalLong deadline;

    Waiter(Reservation reservation, OptionalLong deadline) {
      this.reservation = reservation;
      this.deadline = deadline;
    }

    @Override
    public void granted(long bytes) {
      move(reservation, poolFor(bytes), bytes);
      var _ = result.completeAsync(() -> true, threads);
    }

    @Override
    public boolean givesUp() {
      boolean isOver =
          reservation.isCancelled()
              || (deadline.isPresent() && nanos.getAsLong() - deadline.getAsLong() >= 0);
      if (isOver) {
        var _ = result.completeAsync(() -> false, threads);
      }
      return isOver;
    }
  }

  /** Creates a budget in which responses wait until their clients go, or for a minute. */
  public ResponseBudget(ResponseLimits limits, Scheduler scheduler) {
    this(
        limits,
        WAIT,
        scheduler::nanoTime,
        scheduler.delayed(Duration.ofMillis(CHECK_MILLIS), scheduler.pool()),
        scheduler);
  }

  /**
   * Creates a budget with its own time.
   *
   * @param wait the longest time that a request waits before it is refused
   * @param later runs a task after a short pause, never at once
   */
  public ResponseBudget(
      ResponseLimits limits,
      Duration wait,
      LongSupplier nanos,
      Executor later,
      Scheduler scheduler) {
    this.limits = limits;
    this.waitNanos = wait.toNanos();
    this.nanos = nanos;
    threads = scheduler.pool();
    disk = scheduler.disk();
    small = new MemoryPool(Use.RESPONSES, limits.bytes() / 8, this, nanos, later);
    large = new MemoryPool(Use.RESPONSES, limits.bytes() - small.limit, this, nanos, later);
    Executor soon = scheduler.delayed(Duration.ofMillis(WATCH_CHECK_MILLIS), threads);
    watches = new MemoryPool(Use.EVENTS, limits.eventBytes(), new Object(), nanos, soon);
    joins = new MemoryPool(Use.FETCHES, ResponseValues.EVENT_BYTES_MAX, new Object(), nanos, later);
  }

  /** Returns the memory that a response takes for a key, at most. JSON has bytes as Base64. */
  public static long bytesOf(KeyEntry entry, boolean withValue) {
    long bytes = (long) entry.key().size() + (withValue ? entry.versioned().value().size() : 0);
    return KEY_BYTES + bytes + bytes / 3;
  }

  /** Returns the memory that a response takes for these keys, at most. */
  public static long bytesOf(List<KeyEntry> entries, boolean withValues) {
    long bytes = 0;
    for (KeyEntry entry : entries) {
      bytes += bytesOf(entry, withValues);
    }
    return bytes;
  }

  /**
   * Returns an empty reservation for one request, which the caller closes.
   *
   * @param disconnect closes the client's connection; any thread may run it, and it must not block
   */
  public Reservation open(Runnable disconnect) {
    return new Reservation(this, disconnect);
  }

  /** Sets the source of the memory that the keys leave of their quota in the heap, in bytes. */
  public void borrowFrom(LongSupplier unusedQuotaBytes) {
    unusedQuota = unusedQuotaBytes;
  }

  /** Returns the size of the largest message that a watch may join from parts. */
  long eventBytesMax() {
    return Math.max(
        Math.max(ResponseValues.EVENT_BYTES_MAX, limits.bytes()), unusedQuota.getAsLong());
  }

  public ResponseLimits limits() {
    return limits;
  }

  /** Returns the size at which a page ends if its client can ask for the next one. */
  public long pageBytes() {
    return large.limit;
  }

  /** Returns the memory that responses take now. */
  public synchronized long takenBytes() {
    return small.taken() + large.taken();
  }

  /** Returns the number of requests that were refused for lack of memory. */
  public long refused() {
    return refused.sum();
  }

  /** Returns the number of responses that were dropped because their clients read too slowly. */
  public long disconnected() {
    return disconnected.sum();
  }

  void countRefusal() {
    refused.increment();
  }

  void countDisconnect() {
    disconnected.increment();
  }

  long deadline() {
    return nanos.getAsLong() + waitNanos;
  }

  /** Returns whether the waiting responses of writes alone exceed the budget. */
  synchronized boolean isBehindWrites() {
    return large.urgentBytes() > large.limit;
  }

  private MemoryPool poolFor(long bytes) {
    return bytes <= SMALL_BYTES ? small : large;
  }

  /**
   * Returns whether a medium response would wait for large ones, and small ones can spare the room.
   */
  private boolean passesLarge(long bytes) {
    return (large.hasWaiters() || !large.fits(bytes)) && small.taken() + bytes <= small.limit / 2;
  }

  /** Sets the reservation to this size if that needs no wait. Otherwise empties it. */
  synchronized boolean tryResize(Reservation reservation, long bytes) {
    MemoryPool before = reservation.pool;
    boolean shrinks = bytes <= reservation.bytes;
    MemoryPool pool = before != null && shrinks ? before : poolFor(bytes);
    move(reservation, null, 0);
    if (!shrinks && pool == large && passesLarge(bytes)) {
      pool = small;
    }
    boolean hasTurn = pool == before || !pool.hasWaiters();
    boolean isCounted = bytes > UNCOUNTED_BYTES;
    boolean fits =
        !reservation.isCancelled() && (!isCounted || shrinks || (hasTurn && pool.fits(bytes)));
    if (fits && isCounted) {
      move(reservation, pool, bytes);
    } else if (!fits && !reservation.isCancelled()) {
      pool.checkLater(); // even a request that does not wait ends slow readers
    }
    if (before != null) {
      before.grant();
    }
    return fits;
  }

  /** Sets the reservation to this size, even beyond the budget. */
  synchronized void force(Reservation reservation, long bytes) {
    move(reservation, reservation.isCancelled() ? null : poolFor(bytes), bytes);
  }

  /**
   * Waits until an empty reservation has this size. The result is false after the deadline, or if
   * the client is gone.
   *
   * @param deadline empty for the response of a write that was made, which comes first
   */
  synchronized CompletableFuture<Boolean> await(
      Reservation reservation, long bytes, OptionalLong deadline) {
    Waiter waiter = new Waiter(reservation, deadline);
    if (!waiter.givesUp()) {
      poolFor(bytes).await(waiter, bytes, deadline.isEmpty());
      poolFor(bytes).grant();
    }
    return waiter.result;
  }

  synchronized void startSending(Reservation reservation) {
    if (reservation.pool != null) {
      reservation.pool.startSending(reservation);
    }
  }

  synchronized void release(Reservation reservation) {
    MemoryPool pool = reservation.pool;
    if (pool != null) {
      move(reservation, null, 0);
      pool.grant();
    }
  }

  /** Empties the reservation, and then counts the bytes in the pool, unless that is null. */
  private static void move(Reservation reservation, @Nullable MemoryPool pool, long bytes) {
    if (reservation.pool != null) {
      reservation.pool.release(reservation);
    }
    reservation.pool = pool;
    reservation.isSending = false;
    if (pool != null) {
      pool.add(reservation, bytes);
    }
  }
}
