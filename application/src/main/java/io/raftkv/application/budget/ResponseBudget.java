package io.raftkv.application.budget;

import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.mvcc.KeyEntry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The memory for all responses under way in a node, whichever API sends them. Each request has a
 * {@link Reservation}. Thread-safe; no method blocks.
 *
 * <p>An eighth of the budget is kept for small responses, so that they never wait for large ones.
 * Responses wait in the order of their arrival. A response that is larger than the budget is sent
 * when no other large one is under way. While responses wait, clients that read too slowly lose
 * their connections.
 */
public final class ResponseBudget {
  /** The memory for the objects of one key in a response, in bytes. */
  public static final int KEY_BYTES = 280;

  /** The most keys of one response. Their objects take about a quarter of the heap. */
  public static final int KEYS_MAX =
      Math.clamp(Runtime.getRuntime().maxMemory() / 1024, 20_000, Integer.MAX_VALUE - 1);

  /** The largest response that is not counted. The request's own objects take as much. */
  public static final int UNCOUNTED_BYTES = 2 << 10;

  /** The largest response that may use the part for small ones. */
  public static final int SMALL_BYTES = 64 << 10;

  private static final Duration WAIT = Duration.ofSeconds(10);
  private static final long CHECK_MILLIS = 250;
  private static final long WATCH_CHECK_MILLIS = 5;

  /** The time in which a client must read a response of any size while others wait. */
  private static final long READ_NANOS = Duration.ofSeconds(5).toNanos();

  /** The further time for each byte, which requires 4 MB a second. */
  private static final long READ_NANOS_PER_BYTE = 250;

  private static final long READ_NANOS_MAX = Duration.ofSeconds(30).toNanos();

  /** The memory for events. It is apart, so that stalled watches never delay requests. */
  final WatchBudget watches;

  /** The threads that read values from disk. */
  final Executor disk;

  private final Pool small;
  private final Pool large;
  private final long largestBytes;
  private final long waitNanos;
  private final LongSupplier nanos;
  private final Executor threads;
  private final Executor later;
  private final LongAdder refused = new LongAdder();
  private final LongAdder disconnected = new LongAdder();
  private volatile LongSupplier unusedQuota = () -> 0;
  private boolean isCheckDue; // guarded by this, like the pools and the fields of reservations

  /** A part of the budget. */
  static final class Pool {
    private final long limit;
    private final Set<Reservation> holders = new LinkedHashSet<>();
    private final Queue<Waiter> written = new ArrayDeque<>(); // responses of writes come first
    private final Queue<Waiter> waiting = new ArrayDeque<>();
    private long taken;
    private long writtenBytes;

    private Pool(long limit) {
      this.limit = limit;
    }

    private boolean fits(long bytes) {
      return taken == 0 || taken + bytes <= limit;
    }

    private boolean hasWaiters() {
      return !written.isEmpty() || !waiting.isEmpty();
    }
  }

  private record Waiter(
      Reservation reservation, long bytes, long deadline, CompletableFuture<Boolean> granted) {
    /** Continues the request on another thread, since the caller holds the budget's lock. */
    void complete(boolean isGranted, Executor threads) {
      var _ = granted.completeAsync(() -> isGranted, threads);
    }
  }

  /**
   * Creates a budget in which responses wait for ten seconds at most.
   *
   * @param bytes the memory for all responses
   * @param largestBytes the memory for a single response that cannot be divided
   */
  public ResponseBudget(long bytes, long largestBytes, Scheduler scheduler) {
    this(
        bytes,
        largestBytes,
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
      long bytes,
      long largestBytes,
      Duration wait,
      LongSupplier nanos,
      Executor later,
      Scheduler scheduler) {
    this.threads = scheduler.pool();
    this.disk = scheduler.disk();
    this.small = new Pool(bytes / 8);
    this.large = new Pool(bytes - small.limit);
    this.largestBytes = Math.max(bytes, largestBytes);
    this.waitNanos = wait.toNanos();
    this.nanos = nanos;
    this.later = later;
    this.watches =
        new WatchBudget(
            bytes / 2,
            nanos,
            scheduler.delayed(Duration.ofMillis(WATCH_CHECK_MILLIS), threads),
            disconnected::increment);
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

  /** Returns the most bytes of values on disk that one event may load at once. */
  long eventBytesMax() {
    return Math.max(ResponseValues.EVENT_BYTES_MAX, unusedQuota.getAsLong());
  }

  /** Returns the memory for all responses, in bytes. */
  public long limitBytes() {
    return small.limit + large.limit;
  }

  /** Returns the size at which a page ends if its client can ask for the next one. */
  public long pageBytes() {
    return large.limit;
  }

  /** Returns the memory for a single response that cannot be divided. */
  public long largestBytes() {
    return largestBytes;
  }

  /** Returns the memory that responses take now. */
  public synchronized long takenBytes() {
    return small.taken + large.taken;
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

  long deadline() {
    return nanos.getAsLong() + waitNanos;
  }

  /** Returns whether the waiting responses of writes alone exceed the budget. */
  synchronized boolean isBehindWrites() {
    return large.writtenBytes > large.limit;
  }

  private Pool poolFor(long bytes) {
    return bytes <= SMALL_BYTES ? small : large;
  }

  /** Sets the reservation to this size if that needs no wait. Otherwise empties it. */
  synchronized boolean tryResize(Reservation reservation, long bytes) {
    Pool before = reservation.pool;
    Pool pool = before != null && bytes <= reservation.bytes ? before : poolFor(bytes);
    boolean hasTurn = pool == before || !pool.hasWaiters();
    boolean shrinks = bytes <= reservation.bytes;
    remove(reservation);
    boolean isCounted = bytes > UNCOUNTED_BYTES;
    boolean fits =
        !reservation.isCancelled() && (!isCounted || shrinks || (hasTurn && pool.fits(bytes)));
    if (fits && isCounted) {
      add(reservation, pool, bytes);
    } else if (!fits && !reservation.isCancelled()) {
      checkLater(); // even a request that does not wait ends slow readers
    }
    if (before != null) {
      grant(before);
    }
    return fits;
  }

  /** Sets the reservation to this size, even beyond the budget. */
  synchronized void force(Reservation reservation, long bytes) {
    remove(reservation);
    if (!reservation.isCancelled()) {
      add(reservation, poolFor(bytes), bytes);
    }
  }

  /**
   * Waits until an empty reservation has this size. The result is false after the deadline, or if
   * the client is gone.
   *
   * @param isWritten whether the response is that of a write that was made, which has no deadline
   */
  synchronized CompletableFuture<Boolean> await(
      Reservation reservation, long bytes, long deadline, boolean isWritten) {
    if (!isWritten && nanos.getAsLong() - deadline >= 0) {
      return CompletableFuture.completedFuture(false);
    }
    Pool pool = poolFor(bytes);
    Waiter waiter = new Waiter(reservation, bytes, deadline, new CompletableFuture<>());
    (isWritten ? pool.written : pool.waiting).add(waiter);
    pool.writtenBytes += isWritten ? bytes : 0;
    grant(pool);
    checkLater();
    return waiter.granted();
  }

  synchronized void startSending(Reservation reservation) {
    reservation.isSending = true;
    reservation.readDeadline =
        nanos.getAsLong()
            + Math.min(READ_NANOS_MAX, READ_NANOS + reservation.bytes * READ_NANOS_PER_BYTE);
  }

  synchronized void release(Reservation reservation) {
    Pool pool = reservation.pool;
    if (pool != null) {
      remove(reservation);
      grant(pool);
    }
  }

  private static void add(Reservation reservation, Pool pool, long bytes) {
    reservation.pool = pool;
    reservation.bytes = bytes;
    pool.taken += bytes;
    pool.holders.add(reservation);
  }

  private static void remove(Reservation reservation) {
    Pool pool = reservation.pool;
    if (pool != null) {
      pool.taken -= reservation.bytes;
      pool.holders.remove(reservation);
    }
    reservation.pool = null;
    reservation.bytes = 0;
    reservation.isSending = false;
  }

  private void grant(Pool pool) {
    while (pool.hasWaiters()) {
      boolean isWritten = !pool.written.isEmpty();
      Queue<Waiter> queue = isWritten ? pool.written : pool.waiting;
      Waiter first = queue.element();
      boolean isWanted = !first.reservation().isCancelled();
      if (isWanted && !pool.fits(first.bytes())) {
        return;
      }
      queue.remove();
      pool.writtenBytes -= isWritten ? first.bytes() : 0;
      if (isWanted) {
        remove(first.reservation());
        add(first.reservation(), pool, first.bytes());
      }
      first.complete(isWanted, threads);
    }
  }

  private void checkLater() {
    if (!isCheckDue) {
      isCheckDue = true;
      later.execute(() -> check().forEach(Reservation::disconnect));
    }
  }

  /** Refuses the requests that have waited too long, and returns the slow readers. */
  private synchronized List<Reservation> check() {
    isCheckDue = false;
    long now = nanos.getAsLong();
    List<Reservation> slow = new ArrayList<>();
    for (Pool pool : List.of(small, large)) {
      boolean isScarce = pool.hasWaiters() || pool.taken > pool.limit / 2;
      for (Reservation holder : isScarce ? pool.holders : Set.<Reservation>of()) {
        if (holder.isSending && now - holder.readDeadline >= 0) {
          holder.isSending = false;
          slow.add(holder);
        }
      }
      Predicate<Waiter> isOver =
          waiter -> now - waiter.deadline() >= 0 || waiter.reservation().isCancelled();
      List<Waiter> over = pool.waiting.stream().filter(isOver).toList();
      pool.waiting.removeIf(Set.copyOf(over)::contains);
      over.forEach(waiter -> waiter.complete(false, threads));
      grant(pool);
      if (pool.hasWaiters()) {
        checkLater();
      }
    }
    disconnected.add(slow.size());
    return slow;
  }
}
