package io.raftkv.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lock that this client holds, or an election that it has won. It renews its lease until it is
 * closed. Thread-safe.
 *
 * <p>A holder can lose the lock without noticing it in time, for example while its process is
 * suspended. So protect what it writes: {@link #stillHeld} is a condition for transactions, and
 * other systems can refuse a {@link #token} that is lower than one that they have seen.
 */
public final class HeldLock implements AutoCloseable {
  private final Lease lease;
  private final Contender contender;
  private final ReentrantLock lock = new ReentrantLock(); // guards changes of the fields below

  /** Releases the lock, and keeps the lease for a later one. Null if the lease must end. */
  private @Nullable Runnable unlock;

  /** The lease that the application gets. */
  private volatile Lease publicLease;

  HeldLock(Lease lease, Contender contender, @Nullable Runnable unlock) {
    this.lease = lease;
    this.contender = contender;
    this.unlock = unlock;
    this.publicLease = lease;
  }

  /** Returns the fencing token. It is greater than the tokens of all earlier holders. */
  public long token() {
    return contender.token();
  }

  /** Returns the key that stands for this holder. The token is its creation revision. */
  public ByteSequence key() {
    endLeaseAtRelease(); // with the same lease, the next holder would have the same key
    return contender.key();
  }

  /** Returns the lease of the lock. Other keys can be attached to it, and end with the lock. */
  public Lease lease() {
    endLeaseAtRelease();
    return publicLease;
  }

  void endLeaseAtRelease() {
    lock.lock();
    try {
      unlock = null;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns a comparison that holds as long as this client has the lock. A transaction with it
   * changes nothing once another client may have the lock.
   */
  public Comparison stillHeld() {
    return Comparison.createRevision(contender.key(), Comparison.Relation.EQUAL, token());
  }

  /**
   * Returns whether the lease is certainly alive, by the clock of this machine, and the lock's key
   * is not known to be deleted. The answer can be outdated when the caller uses it.
   */
  public boolean isHeld() {
    return lease.isAlive();
  }

  /**
   * Returns a future that completes with the reason when the lock is lost: its lease has ended, or
   * somebody has deleted its key. It is cancelled if the lock is closed before.
   */
  public CompletableFuture<RaftKvException> lost() {
    return lease.lost();
  }

  /**
   * Runs the action when the lock is lost, as {@link Lease#onLost} does. The client notices the
   * deletion of the lock's key only if it may read that key.
   */
  public void onLost(Consumer<RaftKvException> action) {
    lease.onLost(action);
  }

  /** Releases the lock. It waits for the server as {@link Lease#close} does. */
  @Override
  public void close() {
    Runnable keepingLease;
    lock.lock();
    try {
      keepingLease = unlock;
      if (keepingLease != null) {
        publicLease = lease.withUnusedId(); // the real id will be that of a later holder
      }
    } finally {
      lock.unlock();
    }
    if (keepingLease == null) {
      lease.close();
    } else {
      keepingLease.run();
    }
  }
}
