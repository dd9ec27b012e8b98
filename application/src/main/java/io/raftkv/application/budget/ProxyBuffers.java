package io.raftkv.application.budget;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The node's memory outside the heap for large requests that arrive before their {@linkplain
 * BodyTurn turns}. A proxy may stop a whole connection for one request that waits, so such a
 * request cannot wait at its client. Thread-safe.
 */
public final class ProxyBuffers {
  /** The time for which a stall counts as present. A lasting one is noted more often than that. */
  private static final long STALL_NANOS = Duration.ofMillis(250).toNanos();

  /** A connection leaves this part of its own bytes free for other connections. */
  private static final int FREE_PARTS = 8;

  /** The most bytes of one connection. Twice as many must fit into a window of HTTP/2. */
  private static final long CONNECTION_BYTES_MAX = 512 << 20;

  private final long bytesMax;
  private final LongSupplier nanoTime;
  private long taken; // guarded by this
  private volatile long lastStall;

  public ProxyBuffers(long bytesMax, LongSupplier nanoTime) {
    this.bytesMax = bytesMax;
    this.nanoTime = nanoTime;
    lastStall = nanoTime.getAsLong() - STALL_NANOS;
  }

  /**
   * Takes the bytes if enough are left.
   *
   * @param heldBytes the bytes that the same connection has already
   */
  public synchronized boolean take(long bytes, long heldBytes) {
    boolean fits =
        heldBytes / FREE_PARTS <= bytesMax - taken - bytes
            && heldBytes + bytes <= CONNECTION_BYTES_MAX;
    taken += fits ? bytes : 0;
    return fits;
  }

  /** Gives back bytes that were taken. */
  public synchronized void give(long bytes) {
    taken -= bytes;
  }

  /** Returns the number of bytes taken. */
  public synchronized long taken() {
    return taken;
  }

  /** Notes that a proxy holds back a request that may arrive. */
  public void noteStall() {
    lastStall = nanoTime.getAsLong();
  }

  /**
   * Returns whether a proxy holds back such a request now. The cause may wait on any connection,
   * since a proxy spreads the requests of a client over connections and nodes.
   */
  public boolean hasStall() {
    return nanoTime.getAsLong() - lastStall < STALL_NANOS;
  }
}
