package io.raftkv.application.budget;

import java.util.concurrent.CompletableFuture;

/**
 * A limit in bytes that the groups of a node share. A lone group may use all of it. Once it is
 * reached, a group may still use an equal part, so that a stuck group stops no other. At twice the
 * limit, only a group that uses nothing may take more. Thread-safe.
 */
public final class SharedLimit {
  private final long bytesMax;
  private volatile long total; // written under the lock of this
  private int users; // the shares that are not empty; guarded by this

  public SharedLimit(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Returns the empty share of another group. */
  public Share newShare() {
    return new Share();
  }

  /** Returns an equal part of the limit among the groups that use it now. */
  public synchronized long equalBytes() {
    return bytesMax / Math.max(1, users);
  }

  /** The bytes of one group. */
  public final class Share {
    private long bytes; // guarded by the limit

    private Share() {}

    public void set(long next) {
      synchronized (SharedLimit.this) {
        users += Long.signum(next) - Long.signum(bytes);
        long sum = total + next - bytes;
        total = sum;
        bytes = next;
      }
    }

    /** Counts more bytes, or fewer if the number is negative. */
    public void add(long more) {
      synchronized (SharedLimit.this) {
        set(bytes + more);
      }
    }

    /** Returns whether this group must take no more. */
    public boolean isExceeded() {
      if (total <= bytesMax) {
        return false; // the usual case takes no lock
      }
      synchronized (SharedLimit.this) {
        return total > bytesMax && bytes > (total / 2 > bytesMax ? 0 : equalBytes());
      }
    }

    /** Counts the bytes until the work has ended, and returns the work. */
    public <T> CompletableFuture<T> holdDuring(long more, CompletableFuture<T> work) {
      add(more);
      var _ = work.whenComplete((_, _) -> add(-more));
      return work;
    }
  }
}
