package io.raftkv.client.integration;

import io.raftkv.client.HeldLock;
import io.raftkv.client.RaftKvClient;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Gives Spring Integration the locks of a {@link RaftKvClient}, and so also its leader election. A
 * lock belongs to a thread, is reentrant and fair, and is renewed until it is unlocked. It has no
 * conditions. Thread-safe.
 *
 * <p>A failure of the store is a {@code CannotAcquireLockException}. So is the attempt of a holder
 * to enter a lock again that it has lost. The last {@code unlock()} of a lost lock throws a {@code
 * ConcurrentModificationException}, as in Spring's own registries.
 *
 * <p>This class runs with Spring Integration 6.5 and 7. With 7, prefer {@link
 * RaftKvDistributedLockRegistry}.
 */
@SuppressWarnings("rawtypes") // the interface of 6.5 has no type parameter
public final class RaftKvLockRegistry implements LockRegistry {
  private final RaftKvClient client;
  private final String prefix;
  private final Duration timeToLive;
  private final Map<ThreadsLock.Holder, ThreadsLock.Hold> holds = new ConcurrentHashMap<>();

  /** Creates a registry with the prefix {@code locks/} and a time to live of 15 seconds. */
  public RaftKvLockRegistry(RaftKvClient client) {
    this(client, "locks/", Duration.ofSeconds(15));
  }

  /**
   * Creates a registry.
   *
   * @param prefix what comes before a lock's key in its name
   * @param timeToLive the time after which the lock of a dead holder is free
   */
  public RaftKvLockRegistry(RaftKvClient client, String prefix, Duration timeToLive) {
    this.client = Objects.requireNonNull(client, "client");
    this.prefix = Objects.requireNonNull(prefix, "prefix");
    this.timeToLive = timeToLive;
    var unused = client.lock(prefix).timeToLive(timeToLive); // rejects a bad time here
  }

  /**
   * Returns the lock of a key, which is a text, a number or a UUID.
   *
   * @throws IllegalArgumentException for other keys, whose text may differ between processes
   */
  @Override
  public Lock obtain(Object lockKey) {
    return lockOf(lockKey);
  }

  /** Returns the lock with its fencing token, if the calling thread has taken it. */
  public Optional<HeldLock> held(Object lockKey) {
    return lockOf(lockKey).held();
  }

  ThreadsLock lockOf(Object key) {
    if (!(key instanceof CharSequence || key instanceof UUID || key instanceof Number)) {
      throw new IllegalArgumentException("the key of a lock is a text, a number or a UUID: " + key);
    }
    String name = prefix + key;
    return new ThreadsLock(name, client, timeToLive, holds);
  }
}
