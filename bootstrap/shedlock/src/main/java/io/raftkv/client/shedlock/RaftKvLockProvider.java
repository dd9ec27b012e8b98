package io.raftkv.client.shedlock;

import io.raftkv.client.ByteSequence;
import io.raftkv.client.Precondition;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.Written;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.support.Utils;

/**
 * Keeps each lock of ShedLock as a key with a time to live. The store's clock measures that time,
 * so the clocks of the instances need not agree. The value names the holder's host. Methods throw
 * {@link LockException} if the store cannot be reached. Thread-safe.
 */
public final class RaftKvLockProvider implements ExtensibleLockProvider {
  private static final Duration TIME_TO_LIVE_LEAST = Duration.ofMillis(1);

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
    return lockIf(configuration, Precondition.absent());
  }

  private Optional<SimpleLock> lockIf(LockConfiguration configuration, Precondition precondition) {
    return keep(configuration, configuration.getLockAtMostUntil(), precondition)
        .map(written -> new Held(configuration, Precondition.modRevision(written.revision())));
  }

  private Optional<Written> keep(
      LockConfiguration configuration, Instant until, Precondition precondition) {
    Duration left = Duration.between(ClockProvider.now(), until);
    Duration timeToLive = left.compareTo(TIME_TO_LIVE_LEAST) < 0 ? TIME_TO_LIVE_LEAST : left;
    ByteSequence holder = ByteSequence.utf8(Utils.getHostname());
    return await(
            configuration,
            client.async().putIf(keyOf(configuration), holder, timeToLive, precondition))
        .applied();
  }

  private ByteSequence keyOf(LockConfiguration configuration) {
    return ByteSequence.utf8(prefix + configuration.getName());
  }

  /** Waits even in an interrupted thread, since a job that was interrupted must unlock, too. */
  private static <T> T await(LockConfiguration configuration, CompletableFuture<T> call) {
    try {
      return call.join();
    } catch (CompletionException e) {
      Throwable why = Objects.requireNonNullElse(e.getCause(), e);
      throw new LockException("the lock " + configuration.getName() + ": " + why.getMessage(), why);
    }
  }

  /** A lock that changes its key only while nobody else has written it. */
  private final class Held extends AbstractSimpleLock {
    private final Precondition isOurs;

    Held(LockConfiguration configuration, Precondition isOurs) {
      super(configuration);
      this.isOurs = isOurs;
    }

    @Override
    protected void doUnlock() {
      Instant until = lockConfiguration.getLockAtLeastUntil();
      if (until.isAfter(ClockProvider.now())) {
        var unused = keep(lockConfiguration, until, isOurs);
      } else {
        var unused =
            await(lockConfiguration, client.async().deleteIf(keyOf(lockConfiguration), isOurs));
      }
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration next) {
      if (lockConfiguration.getLockAtMostUntil().isAfter(ClockProvider.now())) {
        return lockIf(next, isOurs);
      }
      doUnlock(); // the store removes an expired key a little later
      return Optional.empty();
    }
  }
}
