package io.raftkv.application.budget;

import io.raftkv.application.fairness.ClientId;
import io.raftkv.application.port.Scheduler;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A limit on the memory that the whole node uses for one purpose. Callers give back exactly as many
 * bytes as they took. A quarter is for the large requests that take {@linkplain BodyTurn turns}.
 * Slow clients may fill it for a while, so the smaller of these requests also have a reserve.
 * Thread-safe.
 */
public final class ByteBudget {
  /** The size up to which a request is not counted. It takes no more than its headers may. */
  public static final int SMALL_BYTES = 8 << 10;

  private static final Duration STALL_CHECK = Duration.ofMillis(250);

  /** A request may take this part of the free reserve, which leaves room for smaller ones. */
  private static final int RESERVE_PARTS = 8;

  private final long bytesMax;
  private final AtomicLong taken = new AtomicLong();

  private final MemoryPool turns;
  private final MemoryPool reserve; // nobody waits for it
  private final ProxyBuffers proxyBuffers;

  public ByteBudget(long bytesMax, long proxyBytesMax, Scheduler scheduler) {
    this.bytesMax = bytesMax;
    proxyBuffers = new ProxyBuffers(proxyBytesMax, scheduler::nanoTime);
    Object lock = new Object();
    Executor later = scheduler.delayed(STALL_CHECK, scheduler.pool());
    turns =
        new MemoryPool(MemoryPool.Use.RESPONSES, bytesMax / 4, lock, scheduler::nanoTime, later);
    reserve =
        new MemoryPool(MemoryPool.Use.RESPONSES, bytesMax / 8, lock, scheduler::nanoTime, later);
  }

  /** Asks for the memory of a request that flow control holds back. The caller ends the turn. */
  public BodyTurn awaitTurn(ClientId client, long bytes, BodyTurn.Listener listener) {
    synchronized (turns.lock) {
      boolean usesReserve =
          (turns.hasWaiters() || !turns.fits(bytes))
              && RESERVE_PARTS * bytes
                  <= Math.min(reserve.limit - reserve.taken(), freeBesidesTurns());
      BodyTurn turn = new BodyTurn(this, usesReserve ? reserve : turns, client, listener);
      turn.await(bytes);
      return turn;
    }
  }

  /** Returns the memory that the requests with a turn may take together. */
  public long turnBytes() {
    return turns.limit;
  }

  /** Returns whether a request waits for its turn. */
  public boolean hasWaiters() {
    synchronized (turns.lock) {
      return turns.hasWaiters();
    }
  }

  /** Returns the memory for requests that arrive before their turns, apart from this budget. */
  public ProxyBuffers proxyBuffers() {
    return proxyBuffers;
  }

  /** Takes the bytes if enough are left. Close to the limit, two calls at once may both fail. */
  public boolean take(long bytes) {
    if (taken.addAndGet(bytes) <= bytesMax) {
      return true;
    }
    give(bytes);
    return false;
  }

  /** Gives back bytes that were taken. */
  public void give(long bytes) {
    taken.addAndGet(-bytes);
  }

  /** Returns the number of bytes taken. */
  public long taken() {
    return taken.get();
  }

  /**
   * Returns whether a client that holds so many bytes without a turn still leaves some for other
   * clients, and leaves the turns their memory.
   */
  public boolean isFair(long heldBytes) {
    synchronized (turns.lock) {
      return heldBytes <= 8 * freeBesidesTurns();
    }
  }

  private long freeBesidesTurns() {
    return Math.max(0, bytesMax - turns.limit - (taken.get() - turns.taken()));
  }

  /** Returns an empty share. */
  public Share newShare() {
    return new Share();
  }

  /** The bytes that one caller has taken. Thread-safe. */
  public final class Share {
    private long counted; // guarded by this

    private Share() {}

    /** Sets the size, and returns whether the budget has allowed that. Small sizes always fit. */
    public boolean resize(long bytes) {
      return count(bytes > SMALL_BYTES ? bytes : 0);
    }

    /** Works as {@link #resize}, but counts small sizes too. */
    public synchronized boolean count(long bytes) {
      long more = bytes - counted;
      if (more > 0 && !take(more)) {
        return false;
      }
      if (more < 0) {
        give(-more);
      }
      counted += more;
      return true;
    }

    /** Gives all bytes back. */
    public void release() {
      var _ = resize(0);
    }
  }
}
