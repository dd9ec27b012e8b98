package io.raftkv.adapters.http.message;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A limit on the memory that the whole node uses for one purpose. Callers give back exactly as many
 * bytes as they took. Thread-safe.
 */
public final class ByteBudget {
  private final long bytesMax;
  private final AtomicLong taken = new AtomicLong();

  /** Creates a budget of this many bytes. */
  public ByteBudget(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Takes the bytes if enough are left. Close to the limit, two calls at once may both fail. */
  boolean take(long bytes) {
    if (taken.addAndGet(bytes) <= bytesMax) {
      return true;
    }
    give(bytes);
    return false;
  }

  /** Gives back bytes that were taken. */
  void give(long bytes) {
    taken.addAndGet(-bytes);
  }

  /** Returns the number of bytes taken. */
  long taken() {
    return taken.get();
  }
}
