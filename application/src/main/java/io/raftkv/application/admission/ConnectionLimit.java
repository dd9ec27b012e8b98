package io.raftkv.application.admission;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many connections of one listener are open. Every connection takes an open file, and a
 * process without files can write no log. Thread-safe.
 *
 * <p>If all slots are taken, a connection whose client has not sent anything gives its slot to a
 * new one. So idle connections keep nobody out. A few spare slots serve health checks while all
 * others are busy.
 */
public final class ConnectionLimit {
  /** The time that a client has to send its first byte after it has connected. */
  static final long FIRST_BYTE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final int max;
  private final int spare;
  private final LongSupplier nanoTime;

  // All guarded by this. The oldest come first.
  private final Set<Slot> silent = new LinkedHashSet<>();
  private final Set<Slot> spares = new LinkedHashSet<>();
  private final Map<Slot, Supplier<@Nullable SSLSession>> sessions = new HashMap<>();
  private int regularOpen;
  private long crowded;
  private int plainOpen;
  private long plainAccepted;

  /**
   * Creates a limit that no connection counts against yet.
   *
   * @param max how many connections are served
   * @param spare how many more may be open for health checks alone
   */
  public ConnectionLimit(int max, int spare, LongSupplier nanoTime) {
    if (max <= 0 || spare < 0) {
      throw new IllegalArgumentException("a listener serves one connection at least");
    }
    this.max = max;
    this.spare = spare;
    this.nanoTime = nanoTime;
  }

  /** The slot of one open connection. */
  public final class Slot {
    private final Runnable close;
    private final boolean isSpare;
    private final long sinceNanos = nanoTime.getAsLong();
    private boolean left; // guarded by the limit
    private boolean isPlain; // guarded by the limit

    private Slot(Runnable close, boolean isSpare) {
      this.close = close;
      this.isSpare = isSpare;
    }

    /** Returns whether the connection is beyond the limit, and may only ask for health. */
    public boolean isSpare() {
      return isSpare;
    }

    /**
     * Notes that the client has sent something: the connection keeps its slot from now on. A spare
     * slot is kept only until others need it, since one response is all that it is for.
     */
    public void markActive() {
      synchronized (ConnectionLimit.this) {
        silent.remove(this);
      }
    }

    /** Notes that the connection has no TLS, although its port offers TLS. Called once at most. */
    public void markPlain() {
      synchronized (ConnectionLimit.this) {
        plainAccepted++;
        if (!left) {
          isPlain = true;
          plainOpen++;
        }
      }
    }

    /** Notes where any thread finds the connection's TLS session, which is null without TLS. */
    public void setSession(Supplier<@Nullable SSLSession> session) {
      synchronized (ConnectionLimit.this) {
        if (!left) {
          sessions.put(this, session);
        }
      }
    }

    /** Notes that the connection is closed. Idempotent. */
    public void leave() {
      synchronized (ConnectionLimit.this) {
        if (left) {
          return;
        }
        left = true;
        sessions.remove(this);
        if (isPlain) {
          plainOpen--;
        }
        if (isSpare) {
          spares.remove(this);
        } else {
          silent.remove(this);
          regularOpen--;
        }
      }
    }
  }

  /**
   * Gives a new connection a slot. A silent connection may be closed for it.
   *
   * @param close closes the new connection, once, on the thread of a later call
   * @return null if there is no slot: the connection is to be closed
   */
  public @Nullable Slot admit(Runnable close) {
    Slot evicted = null;
    Slot admitted;
    synchronized (this) {
      if (regularOpen >= max) {
        crowded++;
        evicted = oldest(silent, FIRST_BYTE_TIMEOUT_NANOS);
        if (evicted == null && spares.size() >= spare) {
          evicted = oldest(spares, 0);
          if (evicted == null) {
            return null;
          }
        }
      }
      if (evicted != null) {
        evicted.leave();
      }
      admitted = new Slot(close, regularOpen >= max);
      if (admitted.isSpare) {
        spares.add(admitted);
      } else {
        silent.add(admitted);
        regularOpen++;
      }
    }
    if (evicted != null) {
      evicted.close.run();
    }
    return admitted;
  }

  private @Nullable Slot oldest(Set<Slot> slots, long leastNanos) {
    Iterator<Slot> byAge = slots.iterator();
    if (!byAge.hasNext()) {
      return null;
    }
    Slot first = byAge.next();
    return nanoTime.getAsLong() - first.sinceNanos >= leastNanos ? first : null;
  }

  /** Closes the connections with such a TLS session, and returns their number. */
  public int closeIf(Predicate<SSLSession> isRefused) {
    Map<Slot, Supplier<@Nullable SSLSession>> open;
    synchronized (this) {
      open = new HashMap<>(sessions);
    }
    open.values().removeIf(source -> Optional.ofNullable(source.get()).filter(isRefused).isEmpty());
    for (Slot slot : open.keySet()) {
      slot.leave();
      slot.close.run();
    }
    return open.size();
  }

  /** Returns how many connections are served at once. */
  public int max() {
    return max;
  }

  /** Returns how many connections are open. */
  public synchronized int open() {
    return regularOpen + spares.size();
  }

  /** Returns how many connections came while all slots were taken. */
  public synchronized long crowded() {
    return crowded;
  }

  /** Returns how many open connections are {@linkplain Slot#markPlain plain}. */
  public synchronized int plainOpen() {
    return plainOpen;
  }

  /** Returns how many plain connections there have been. */
  public synchronized long plainAccepted() {
    return plainAccepted;
  }
}
