package io.raftkv.client.integration;

import io.raftkv.client.HeldLock;
import io.raftkv.client.RaftKvClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * The locks of a {@link RaftKvLockRegistry}, with the types of Spring Integration 7. A lock's time
 * to live is the time after which a dead holder's lock is free; a living holder renews it.
 * Thread-safe.
 */
public final class RaftKvDistributedLockRegistry implements LockRegistry<DistributedLock> {
  private final RaftKvLockRegistry locks;

  /** Creates a registry with the prefix {@code locks/} and a time to live of 15 seconds. */
  public RaftKvDistributedLockRegistry(RaftKvClient client) {
    locks = new RaftKvLockRegistry(client);
  }

  /** Works as {@link RaftKvLockRegistry#RaftKvLockRegistry(RaftKvClient, String, Duration)}. */
  public RaftKvDistributedLockRegistry(RaftKvClient client, String prefix, Duration timeToLive) {
    locks = new RaftKvLockRegistry(client, prefix, timeToLive);
  }

  /** Works as {@link RaftKvLockRegistry#obtain}. */
  @Override
  public DistributedLock obtain(Object lockKey) {
    return new Typed(locks.lockOf(lockKey));
  }

  /** Works as {@link RaftKvLockRegistry#held}. */
  public Optional<HeldLock> held(Object lockKey) {
    return locks.held(lockKey);
  }

  private static final class Typed extends ThreadsLock implements DistributedLock {
    Typed(ThreadsLock same) {
      super(same);
    }

    @Override
    public void lock(Duration timeToLive) {
      withTimeToLive(timeToLive).lock();
    }

    @Override
    public boolean tryLock(Duration wait, Duration timeToLive) throws InterruptedException {
      return withTimeToLive(timeToLive)
          .tryLock(TimeUnit.NANOSECONDS.convert(wait), TimeUnit.NANOSECONDS);
    }
  }
}
