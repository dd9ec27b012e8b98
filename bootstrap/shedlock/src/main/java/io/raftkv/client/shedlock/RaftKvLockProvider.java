package io.raftkv.client.shedlock;

import io.raftkv.client.RaftKvClient;
import java.util.Objects;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * Keeps each lock of ShedLock as a key with a time to live. All times count from when the store has
 * granted the lock, and no wall clock is read. Methods throw {@link LockException} if the store
 * cannot be reached. Thread-safe.
 */
public final class RaftKvLockProvider implements ExtensibleLockProvider {
  private final RaftKvClient client;
  private final String prefix;

  /** Creates a provider whose keys begin with {@code shedlock/}. */
  public RaftKvLockProvider(RaftKvClient client) {
    this(client, "shedlock/");
  }

  /** Creates a provider whose keys are the prefix and the name of a lock. */
  public RaftKvLockProvider(RaftKvClient client, String prefix) {
    this.client = Objects.requireNonNull(client, "client");
    this.prefix = Objects.requireNonNull(prefix, "prefix");
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    LockKey key = new LockKey(client.async(), prefix + configuration.getName());
    return key.take(configuration.getLockAtMostFor(), configuration.getLockAtLeastFor())
        ? Optional.of(new Held(configuration, key))
        : Optional.empty();
  }

  private static final class Held extends AbstractSimpleLock {
    private final LockKey key;

    Held(LockConfiguration configuration, LockKey key) {
      super(configuration);
      this.key = key;
    }

    @Override
    protected void doUnlock() {
      key.release();
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration next) {
      return key.extend(next.getLockAtMostFor(), next.getLockAtLeastFor())
          ? Optional.of(new Held(next, key))
          : Optional.empty();
    }
  }
}
