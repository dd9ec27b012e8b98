package io.raftkv.application.budget;

import io.raftkv.application.fairness.ClientId;
import io.raftkv.application.fairness.ClientQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Memory that is held until clients have read it. The pool counts the bytes of its holders, lets
 * waiters take turns by client and then in the order of their arrival, and evicts slow holders
 * while memory is scarce.
 *
 * <p>Callers hold the pool's lock, or all run on the thread of its checks. The pool calls holders
 * and waiters under that lock, so they must not block.
 */
public final class MemoryPool {
  /** The time that each byte adds to a holder's deadline, which requires 4 MB a second. */
  private static final long NANOS_PER_BYTE = 250;

  private static final long HOLD_NANOS_MAX = Duration.ofSeconds(30).toNanos();

  final Object lock;
  final long limit;
  private final Use use;
  private final LongSupplier nanos;
  private final Executor later;
  private final Set<Holder> holders = new LinkedHashSet<>();
  private final SequencedMap<Waiter, Long> urgent = new LinkedHashMap<>(); // with their bytes
  private final SequencedMap<Waiter, Long> waiting = new LinkedHashMap<>();
  private final ClientQueue<Waiter> turns = new ClientQueue<>(); // may have ones that have left
  private @Nullable Waiter next; // has left the queue, and is the first of those waiting
  private long taken;
  private long urgentBytes;
  private boolean isCheckDue;

  /** The purpose of a pool, with the seconds that a holder of any size may take. */
  public enum Use {
    /**
     * A response or request must fit, or be alone. Slow holders are evicted from half of the limit
     * on.
     */
    RESPONSES(5),
    /** The last event may exceed the limit. Slow holders are evicted from the limit on. */
    EVENTS(1),
    /** The last fetch may exceed the limit. Slow holders are evicted only for waiters. */
    FETCHES(2);

    private final long holdNanos;

    Use(int seconds) {
      holdNanos = Duration.ofSeconds(seconds).toNanos();
    }
  }

  /** An owner of memory in one pool at a time. */
  public abstract static class Holder {
    volatile long bytes;
    boolean isSending; // whether the deadline runs
    long deadline;

    protected Holder() {}

    /** Gives back what the client has read meanwhile, if no event reports that. */
    protected void releaseIfRead() {}

    /** Gives up the memory of a slow client, and returns the step to run outside the lock. */
    protected abstract Runnable evict();
  }

  /** A request for memory. */
  public interface Waiter {
    /** Says that these bytes are free. The waiter takes them now, or asks for them again. */
    void granted(long bytes);

    /** Returns the client whose turns the waiter uses. */
    default ClientId client() {
      return ClientId.INTERNAL;
    }

    /** Ends the wait and returns true, if the memory is no longer wanted. */
    default boolean givesUp() {
      return false;
    }
  }

  /**
   * Creates an empty pool.
   *
   * @param later runs a check after a short pause, never at once
   */
  public MemoryPool(Use use, long limit, Object lock, LongSupplier nanos, Executor later) {
    this.use = use;
    this.limit = limit;
    this.lock = lock;
    this.nanos = nanos;
    this.later = later;
  }

  long taken() {
    return taken;
  }

  long urgentBytes() {
    return urgentBytes;
  }

  boolean hasWaiters() {
    return !urgent.isEmpty() || !waiting.isEmpty();
  }

  boolean fits(long bytes) {
    return fits(taken, bytes);
  }

  private boolean fits(long used, long bytes) {
    return use == Use.RESPONSES ? used == 0 || used + bytes <= limit : used < limit;
  }

  /** Counts more bytes for the holder, even beyond the limit. Its deadline moves with them. */
  public void add(Holder holder, long bytes) {
    holders.add(holder);
    long before = holder.bytes;
    holder.bytes = before + bytes;
    holder.deadline += bytes * NANOS_PER_BYTE;
    taken += bytes;
  }

  /** Starts the time in which the holder must give its memory back. */
  public void startSending(Holder holder) {
    holder.isSending = true;
    holder.deadline =
        nanos.getAsLong() + Math.min(HOLD_NANOS_MAX, use.holdNanos + holder.bytes * NANOS_PER_BYTE);
  }

  /** Frees the holder's memory. Waiters get it at the next {@link #grant} or check. */
  public void release(Holder holder) {
    holders.remove(holder);
    taken -= holder.bytes;
    holder.bytes = 0;
  }

  /** Frees what clients have read. */
  void releaseRead() {
    List.copyOf(holders).forEach(Holder::releaseIfRead);
  }

  /** Queues the waiter. Urgent waiters come before all others. */
  public void await(Waiter waiter, long bytes, boolean isUrgent) {
    if (!urgent.containsKey(waiter)) { // a waiter that asks again keeps its place
      if ((isUrgent ? urgent : waiting).put(waiter, bytes) == null && !isUrgent) {
        turns.add(waiter.client(), waiter, bytes);
      }
      urgentBytes += isUrgent ? bytes : 0;
    }
  }

  public void stopWaiting(Waiter waiter) {
    waiting.remove(waiter);
    next = waiter.equals(next) ? null : next;
    Long bytes = urgent.remove(waiter);
    urgentBytes -= bytes == null ? 0 : bytes;
  }

  /** Gives the free memory to the first waiters. If some still wait, a check follows. */
  public void grant() {
    long used = taken; // with the bytes that waiters take only later
    for (var first = first(); first != null; first = first()) {
      Waiter waiter = first.getKey();
      boolean givesUp = waiter.givesUp();
      if (!givesUp && !fits(used, first.getValue())) {
        checkLater();
        return;
      }
      stopWaiting(waiter);
      if (!givesUp) {
        used += first.getValue();
        waiter.granted(first.getValue());
      }
    }
  }

  private Map.@Nullable Entry<Waiter, Long> first() {
    while (next == null || !waiting.containsKey(next)) {
      if (turns.isEmpty()) {
        next = null;
        return urgent.firstEntry();
      }
      next = turns.next();
    }
    return urgent.isEmpty() ? Map.entry(next, waiting.getOrDefault(next, 0L)) : urgent.firstEntry();
  }

  /** Looks for slow holders soon, and then grants memory. */
  void checkLater() {
    if (!isCheckDue) {
      isCheckDue = true;
      later.execute(() -> check().forEach(Runnable::run));
    }
  }

  private List<Runnable> check() {
    synchronized (lock) {
      isCheckDue = false;
      releaseRead();
      long scarce =
          switch (use) {
            case RESPONSES -> limit / 2;
            case EVENTS -> limit;
            case FETCHES -> Long.MAX_VALUE;
          };
      long aim = isBlocked() ? scarce / 2 : scarce; // makes room for many waiters at once
      long now = nanos.getAsLong();
      List<Runnable> steps = new ArrayList<>();
      for (Holder holder : List.copyOf(holders)) {
        if (holder.isSending && now - holder.deadline >= 0 && (taken >= aim || isBlocked())) {
          steps.add(holder.evict());
        }
      }
      waiting.keySet().removeIf(Waiter::givesUp);
      grant();
      if (use == Use.EVENTS && taken >= limit) {
        checkLater(); // small events take memory without waiting
      }
      return steps;
    }
  }

  private boolean isBlocked() {
    var first = first();
    return first != null && !fits(first.getValue());
  }
}
