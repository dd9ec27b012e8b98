package io.raftkv.client.cli.migrate;

import io.raftkv.client.cli.io.CliException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The leases that a copy brings along with their ids. A thread renews them in the target for as
 * long as they live in the source. If kvcli dies, they end like those of any other program.
 */
public final class CopiedLeases implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(300);

  /** The number of renewals in the time to live of a lease, as clients of etcd do it. */
  private static final int RENEWALS_PER_LIFE = 3;

  private final CopySource from;
  private final CopyTarget to;
  private final Map<Long, Held> held = new ConcurrentHashMap<>();
  private final Set<Long> ended = ConcurrentHashMap.newKeySet();
  private final Set<Long> lost = ConcurrentHashMap.newKeySet();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final LongSupplier nanos;

  /**
   * A lease that lives in both stores.
   *
   * @param renewedAt the time of its last renewal in the target, in nanoseconds
   */
  private record Held(long seconds, long renewedAt) {
    boolean isDue(long now) {
      return now - renewedAt >= TimeUnit.SECONDS.toNanos(seconds) / RENEWALS_PER_LIFE;
    }
  }

  /**
   * Creates an empty set of leases. The stores stay open when it is closed.
   *
   * @param nanos the clock, in nanoseconds
   */
  public CopiedLeases(CopySource from, CopyTarget to, LongSupplier nanos) {
    this.from = from;
    this.to = to;
    this.nanos = nanos;
  }

  /** Creates an empty set of leases, and begins to renew what will be in it. */
  static CopiedLeases renewing(CopySource from, CopyTarget to) {
    CopiedLeases leases = new CopiedLeases(from, to, System::nanoTime);
    var _ = Thread.ofPlatform().name("leases").daemon().start(leases::renewUntilClosed);
    return leases;
  }

  /**
   * Creates the leases of the keys in the target, and returns the keys to write. A key whose lease
   * has ended in the source lives on for a moment without it.
   */
  List<KeyState> attached(List<KeyState> keys) {
    List<KeyState> attached = new ArrayList<>(keys.size());
    Set<Long> gone = new HashSet<>();
    for (KeyState key : keys) {
      long lease = key.lease();
      boolean lives = lease == 0 || (!gone.contains(lease) && copyLease(lease));
      if (!lives) {
        gone.add(lease);
      }
      attached.add(lives ? key : key.ending());
    }
    return attached;
  }

  /**
   * Creates the leases that have no keys, which their programs may use later. A failure does not
   * end the copy, because only an administrator of etcd may list the leases.
   *
   * @param problems receives the message of a failure
   * @return the number of leases that were created
   */
  int copyLeasesWithoutKeys(Consumer<String> problems) {
    int copied = 0;
    try {
      for (long lease : from.leasesWithoutKeys(Set.copyOf(held.keySet()))) {
        copied += copyLease(lease) ? 1 : 0;
      }
    } catch (CliException error) {
      problems.accept("Leases without keys were not all copied: " + error.text());
    }
    return copied;
  }

  private boolean copyLease(long lease) {
    if (held.containsKey(lease)) {
      return true;
    }
    long now = nanos.getAsLong();
    long seconds = from.timeToLive(lease);
    if (seconds <= 0) {
      return false;
    }
    to.grant(lease, seconds);
    ended.remove(lease);
    held.put(lease, new Held(seconds, now));
    return true;
  }

  /** Forgets the leases of keys, one of which has ended in the target with all its keys. */
  void forget(List<KeyState> keys) {
    for (KeyState key : keys) {
      if (held.remove(key.lease()) != null) {
        lost.add(key.lease());
      }
    }
  }

  /** Returns the leases that have ended in the target only, since the last call. */
  Set<Long> takeLost() {
    Set<Long> taken = new HashSet<>(lost);
    lost.removeAll(taken);
    return taken;
  }

  /** Returns the number of leases that live in both stores. */
  int count() {
    return held.size();
  }

  private void renewUntilClosed() {
    try (LeaseSource source = from.leases();
        CopyTarget target = to.another()) {
      while (!closed.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
        try {
          renewDue(source, target);
        } catch (CliException unreachable) {
          // The target counts no time in which it cannot be reached by anyone. Try again soon.
        }
      }
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    }
  }

  /** Renews the leases whose turn it is. */
  void renewDue(LeaseSource source, CopyTarget target) {
    long now = nanos.getAsLong();
    Set<Long> due = new HashSet<>();
    held.forEach(
        (lease, known) -> {
          if (known.isDue(now)) {
            due.add(lease);
          }
        });
    if (!due.isEmpty()) {
      renew(source, target, due);
    }
  }

  private void renew(LeaseSource source, CopyTarget target, Collection<Long> due) {
    long now = nanos.getAsLong();
    Set<Long> living = living(source, due);
    for (long lease : due) {
      if (!living.contains(lease)) {
        held.remove(lease);
        ended.add(lease);
      }
    }
    Set<Long> gone = target.renew(living);
    for (long lease : living) {
      if (!gone.contains(lease)) {
        held.computeIfPresent(lease, (_, known) -> new Held(known.seconds(), now));
      } else if (held.remove(lease) != null) {
        lost.add(lease);
      }
    }
  }

  /** Returns the leases that the source has. While it is unreachable, none of its leases ends. */
  private static Set<Long> living(LeaseSource source, Collection<Long> leases) {
    try {
      return source.living(leases);
    } catch (CliException unreachable) {
      return new HashSet<>(leases);
    }
  }

  /**
   * Ends the copy of the leases. Those that live in the source get their full time for the last
   * time. The others end in the target, so that no program goes on to renew them in vain.
   */
  void release() {
    close();
    renew(from, to, new HashSet<>(held.keySet()));
    ended.forEach(to::revoke);
  }

  /** Ends the renewals. The leases live on for their time to live. */
  @Override
  public void close() {
    closed.countDown();
  }
}
