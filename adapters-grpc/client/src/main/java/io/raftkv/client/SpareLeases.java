package io.raftkv.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the leases of released locks for their next acquisitions, which then need no grant. A spare
 * lease has no keys, so its loss is reported to nobody. It serves no other lock: anybody may have
 * seen its id, and may revoke it in order to free the first one. Thread-safe.
 */
final class SpareLeases {
  static final int SPARES_MAX = 64;

  /** The age of a lease, in times to live, from which it is not kept. An idle client has none. */
  static final int LIVES_MAX = 20;

  private final ClientCore core;
  private final ReentrantLock lock = new ReentrantLock(); // guards the fields below
  private final Deque<Spare> spares = new ArrayDeque<>();
  private boolean isClosed;

  private record Spare(ByteString name, LeaseTimes times, Future<?> timer) {}

  SpareLeases(ClientCore core) {
    this.core = core;
  }

  /** Removes a lease of the lock with this time to live whose renewal is not yet due, if any. */
  @Nullable LeaseTimes take(ByteString name, Duration timeToLive) {
    Duration granted = TimesToLive.ofLease(TimesToLive.millis(timeToLive));
    long now = System.nanoTime();
    lock.lock();
    try {
      for (Iterator<Spare> all = spares.iterator(); all.hasNext(); ) {
        Spare spare = all.next();
        if (spare.name().equals(name)
            && spare.times().timeToLive().equals(granted)
            && now - spare.times().renewsAt() < 0) {
          all.remove();
          spare.timer().cancel(false);
          return spare.times();
        }
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Keeps a lease alive for the lock's next acquisition, or else revokes it. Beyond the limit, the
   * lease that has waited longest is revoked. Does not block.
   */
  void add(ByteString name, LeaseTimes times) {
    long now = System.nanoTime();
    LeaseTimes surplus = times;
    lock.lock();
    try {
      if (!isClosed && times.lives(now) < LIVES_MAX) {
        Duration delay = Duration.ofNanos(times.renewsAt() - now);
        spares.addFirst(
            new Spare(name, times, core.threads().after(delay, () -> renew(name, times))));
        if (spares.size() <= SPARES_MAX) {
          return;
        }
        Spare oldest = spares.removeLast();
        oldest.timer().cancel(false);
        surplus = oldest.times();
      }
    } finally {
      lock.unlock();
    }
    var unused = new AsyncLeases(core, core.settings().deadline()).revoke(surplus.id());
  }

  /** Renews the lease, unless a lock has taken it. If that fails, the lease ends by itself. */
  private void renew(ByteString name, LeaseTimes times) {
    lock.lock();
    try {
      if (!spares.removeIf(spare -> spare.times().equals(times))) {
        return;
      }
    } finally {
      lock.unlock();
    }
    long timeout = core.settings().deadline().toNanos();
    core.renewals()
        .add(times.id(), timeout, (sentAt, state) -> add(name, times.renewed(state, sentAt)));
  }

  /** Keeps no further leases, and returns the ids to revoke. */
  List<Long> close() {
    lock.lock();
    try {
      isClosed = true;
      List<Long> ids = spares.stream().map(spare -> spare.times().id()).toList();
      spares.clear();
      return ids;
    } finally {
      lock.unlock();
    }
  }
}
