package io.raftkv.client.integration;

import io.raftkv.client.Contender;
import io.raftkv.client.HeldLock;
import io.raftkv.client.LeaderElection;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvException;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.springframework.dao.CannotAcquireLockException;

/** A lock of the store that belongs to a thread. The store itself orders the waiting threads. */
class ThreadsLock implements Lock {
  /** The longest wait that counts as polling. A longer one keeps its place in the queue. */
  private static final Duration POLLING_MAX = Duration.ofSeconds(5);

  private final String name;
  private final RaftKvClient client;
  private final Duration timeToLive;
  private final Map<Holder, Hold> holds;

  /** Whether the last attempt has found the lock taken. */
  private volatile boolean wasTaken;

  record Holder(String name, Thread thread) {}

  /** A lock that its thread has entered so many times. */
  record Hold(HeldLock lock, int count) {}

  ThreadsLock(String name, RaftKvClient client, Duration timeToLive, Map<Holder, Hold> holds) {
    this.name = name;
    this.client = client;
    this.timeToLive = timeToLive;
    this.holds = holds;
  }

  ThreadsLock(ThreadsLock same) {
    this(same.name, same.client, same.timeToLive, same.holds);
  }

  ThreadsLock withTimeToLive(Duration time) {
    return new ThreadsLock(name, client, time, holds);
  }

  private Holder caller() {
    return new Holder(name, Thread.currentThread());
  }

  Optional<HeldLock> held() {
    return Optional.ofNullable(holds.get(caller())).map(Hold::lock);
  }

  @Override
  public void lock() {
    var unused = tryUninterruptibly(Long.MAX_VALUE);
  }

  @Override
  public boolean tryLock() {
    return tryUninterruptibly(0);
  }

  private boolean tryUninterruptibly(long nanos) {
    boolean isInterrupted = false;
    try {
      while (true) {
        try {
          return tryLock(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
          isInterrupted = true;
        }
      }
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    var unused = tryLock(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    Hold before = holds.get(caller());
    if (before != null) {
      // Not false: the leader's election would then go on without unlocking.
      if (!before.lock().isHeld()) {
        throw new CannotAcquireLockException(lost());
      }
      holds.put(caller(), new Hold(before.lock(), before.count() + 1));
      return true;
    }
    try {
      Optional<HeldLock> taken = acquire(Duration.ofNanos(unit.toNanos(time)));
      wasTaken = taken.isEmpty();
      taken.ifPresent(lock -> holds.put(caller(), new Hold(lock, 1)));
      return taken.isPresent();
    } catch (RaftKvException failure) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw new CannotAcquireLockException(
          "the lock " + name + ": " + failure.getMessage(), failure);
    }
  }

  /**
   * Spring's election asks twice a second, and each place in the queue costs two revisions. So a
   * repeated attempt only reads, for as long as the same holder stays.
   */
  private Optional<HeldLock> acquire(Duration wait) {
    long began = System.nanoTime();
    if (wasTaken && wait.compareTo(POLLING_MAX) <= 0) {
      LeaderElection holders = client.election(name);
      Optional<Contender> holder = holders.leader();
      if (holder.isPresent() && holders.awaitChange(holder, wait).equals(holder)) {
        return Optional.empty();
      }
    }
    return client
        .lock(name)
        .timeToLive(timeToLive)
        .tryAcquire(wait.minusNanos(System.nanoTime() - began));
  }

  @Override
  public void unlock() {
    Hold hold = holds.remove(caller());
    if (hold == null) {
      throw new IllegalMonitorStateException("this thread does not hold the lock " + name);
    }
    if (hold.count() > 1) {
      holds.put(caller(), new Hold(hold.lock(), hold.count() - 1));
      return;
    }
    boolean wasHeld = hold.lock().isHeld();
    hold.lock().close();
    if (!wasHeld) {
      throw new ConcurrentModificationException(lost());
    }
  }

  private String lost() {
    return "the lock " + name + " was lost, so another instance may have held it meanwhile";
  }

  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("a lock of the store has no conditions");
  }

  @Override
  public String toString() {
    return "the lock " + name;
  }
}
