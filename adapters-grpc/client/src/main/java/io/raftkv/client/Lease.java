package io.raftkv.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lease that renews itself until it is closed. Keys that are written with its {@link #id} stay as
 * long as the lease. Thread-safe. No thread waits between two renewals.
 *
 * <p>If no server can be reached, the client goes on trying until the time to live is over. The
 * lease is then lost, and stays lost.
 */
public final class Lease implements AutoCloseable {
  /** The longest time for which the holder of a lock waits to learn why it has lost the lock. */
  private static final Duration CAUSE_TIMEOUT = Duration.ofSeconds(1);

  private static final long TIMEOUT_NANOS_LEAST = 250_000_000;
  private static final long PAUSE_NANOS_LEAST = 50_000_000;
  private static final long PAUSE_NANOS_MOST = 10_000_000_000L;

  private final ClientCore core;
  private final Duration deadline;
  private final long id;
  private final ClientFuture<RaftKvException> lost;
  private final ClientCore.Pending pending = this::clientClosed;

  private final ReentrantLock lock = new ReentrantLock(); // guards the fields below
  private LeaseTimes times;
  private @Nullable RaftKvException lastFailure; // since the last successful renewal
  private @Nullable Future<?> timer;
  private boolean over; // whether the lease counts as gone, which is final
  private boolean ended; // whether the renewals have ended

  /** Creates a lease, whose renewals {@link #start} begins. */
  Lease(ClientCore core, Duration deadline, LeaseTimes times) {
    this(core, deadline, times, ClientFuture.published(core.threads()));
  }

  private Lease(
      ClientCore core, Duration deadline, LeaseTimes times, ClientFuture<RaftKvException> lost) {
    this.lost = lost;
    this.core = core;
    this.deadline = deadline;
    this.id = times.id();
    this.times = times;
  }

  private LeaseTimes times() {
    lock.lock();
    try {
      return times;
    } finally {
      lock.unlock();
    }
  }

  /** Begins to renew the lease. */
  void start() {
    if (core.register(pending)) {
      renewAfter(times().renewsAt() - System.nanoTime());
    } else {
      clientClosed();
    }
  }

  /** Returns the number by which writes name this lease. */
  public long id() {
    return id;
  }

  /** Returns the time for which the keys stay after the last renewal. */
  public Duration timeToLive() {
    return times().timeToLive();
  }

  /**
   * Returns whether the lease certainly still exists. Becomes false before the server may delete
   * the keys, even if no server can be reached: the client counts the time to live from the moment
   * at which it sent the last successful renewal. Time in which the client's machine was suspended
   * may be missing in this count.
   */
  public boolean isAlive() {
    lock.lock();
    try {
      over |= System.nanoTime() - times.endsAt() >= 0;
      return !over;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns a future that completes when the lease is lost, with the reason: somebody revoked it,
   * or no renewal succeeded in time. The future is cancelled if the lease is closed before.
   */
  public CompletableFuture<RaftKvException> lost() {
    return lost;
  }

  /**
   * Runs the action when the lease is lost, with the reason as {@link #lost} has it. The client's
   * executor runs the action, at once if the lease is lost already.
   */
  public void onLost(Consumer<RaftKvException> action) {
    var unused = lost.own().thenAcceptAsync(action, core.threads().callbacks());
  }

  private void renewAfter(long nanos) {
    lock.lock();
    try {
      if (!ended) {
        timer = core.threads().after(Duration.ofNanos(Math.max(0, nanos)), this::renew);
      }
    } finally {
      lock.unlock();
    }
  }

  private void renew() {
    long left;
    RaftKvException last;
    lock.lock();
    try {
      if (ended) {
        return;
      }
      left = times.endsAt() - System.nanoTime();
      last = lastFailure;
    } finally {
      lock.unlock();
    }
    if (left <= 0) {
      lose(expired(last));
    } else {
      long timeout = Math.min(left / LeaseTimes.RENEWALS_PER_LIFE, deadline.toNanos());
      core.renewals()
          .add(id, Math.min(left, Math.max(timeout, TIMEOUT_NANOS_LEAST)), new Renewal());
    }
  }

  private final class Renewal implements LeaseRenewals.Listener {
    @Override
    public void renewed(long sentAt, LeaseState state) {
      Lease.this.renewed(sentAt, state);
    }

    @Override
    public void gone() {
      Lease.this.gone();
    }

    @Override
    public void failed(RaftKvException why) {
      notRenewed(why);
    }
  }

  private RaftKvException expired(@Nullable RaftKvException last) {
    return new RaftKvException(
        last == null ? RaftKvException.DEADLINE_EXCEEDED : last.code(),
        Outcome.NOT_DONE,
        "the lease was not renewed within "
            + timeToLive().toMillis()
            + " ms, so its keys may be deleted"
            + (last == null ? "" : ": " + last.getMessage()),
        RaftKvException.Facts.NONE,
        last);
  }

  /** Continues after a successful renewal. */
  private void renewed(long sentAt, LeaseState state) {
    boolean alive = isAlive();
    lock.lock();
    try {
      lastFailure = null;
      if (alive) {
        times = times.renewed(state, sentAt);
      }
    } finally {
      lock.unlock();
    }
    renewAfter(alive ? times().renewsAt() - System.nanoTime() : 0);
  }

  /** Tries again after a failed renewal. */
  private void notRenewed(RaftKvException why) {
    long left;
    lock.lock();
    try {
      // The last attempt may have only milliseconds, so its timeout must not hide the cause.
      if (lastFailure == null || !why.code().equals(RaftKvException.DEADLINE_EXCEEDED)) {
        lastFailure = why;
      }
      left = times.endsAt() - System.nanoTime();
    } finally {
      lock.unlock();
    }
    long pause = Math.min(PAUSE_NANOS_MOST, Math.max(PAUSE_NANOS_LEAST, left / 10));
    renewAfter(Math.min(left, pause));
  }

  /** Ends the lease, because a server says that it does not exist. */
  private void gone() {
    lose(
        new RaftKvException(
            "lease_not_found",
            Outcome.NOT_DONE,
            "the lease is gone: it was revoked, or not renewed in time; its keys are deleted",
            RaftKvException.Facts.NONE,
            null));
  }

  /**
   * Ends the lease of a lock whose key is gone. The revocation tells whether the lease was, too.
   */
  void lostItsLock() {
    if (!end()) {
      lose(expired(null)); // does nothing if the lease was closed
      return;
    }
    var unused =
        ClientFuture.own(new AsyncLeases(core, CAUSE_TIMEOUT).revoke(id))
            .whenComplete(
                (revoked, failure) -> {
                  if (revoked != null && revoked.isEmpty()) {
                    gone();
                  } else {
                    lose(
                        new RaftKvException(
                            "lock_lost",
                            Outcome.NOT_DONE,
                            "the key of the lock was deleted, so another client may hold the lock",
                            RaftKvException.Facts.NONE,
                            null));
                  }
                });
  }

  private void lose(RaftKvException why) {
    end();
    core.lockLeases().remove(this);
    // The future is cancelled if the lease was closed.
    if (lost.own().complete(why) && !core.isClosing()) {
      core.losses().add("the lease " + Long.toHexString(id), why);
      CallObservation.report(core.settings().observer(), observer -> observer.leaseLost(why));
    }
  }

  /** Ends the renewals. Returns whether the lease was alive, and so true to one caller at most. */
  private boolean end() {
    boolean alive;
    Future<?> scheduled;
    lock.lock();
    try {
      alive = isAlive();
      over = true;
      ended = true;
      scheduled = timer;
    } finally {
      lock.unlock();
    }
    if (scheduled != null) {
      scheduled.cancel(false);
    }
    core.unregister(pending);
    return alive;
  }

  /**
   * Stops the renewals, ends the lease and deletes its keys. Waits for the server, but no longer
   * than the deadline of a call. If no server answers, the store deletes the keys when the time to
   * live is over. Does nothing if the lease is closed or lost.
   */
  @Override
  public void close() {
    Blocking.awaitEnd(closeAsync(), deadline); // without an answer, the lease ends by itself
  }

  /** Closes the lease without waiting. The future fails if no server answers. */
  public CompletableFuture<?> closeAsync() {
    if (detach() == null) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<?> revocation = new AsyncLeases(core, deadline).revoke(id);
    var unused =
        ClientFuture.own(revocation)
            .whenComplete((revoked, failure) -> core.lockLeases().remove(this));
    return revocation;
  }

  /** Returns a future that completes on a thread of the client when the lease is lost or closed. */
  CompletableFuture<RaftKvException> ended() {
    return lost.own();
  }

  /** Closes this object, but not the lease in the store. Returns null if it is closed or lost. */
  @Nullable LeaseTimes detach() {
    boolean alive = end();
    if (lost.own().cancel(false) && !alive) {
      core.lockLeases().remove(this); // it has expired unnoticed
    }
    return alive ? times() : null;
  }

  /** Returns a lease that has ended as this one does, and whose id no store knows. */
  Lease withUnusedId() {
    LeaseState none = new LeaseState(AsyncLeases.newId(), timeToLive(), Duration.ZERO);
    return new Lease(core, deadline, LeaseTimes.of(none, System.nanoTime()), lost);
  }

  void clientClosed() {
    lose(
        new RaftKvException(
            RaftKvException.CLOSED,
            Outcome.NOT_DONE,
            "the client was closed, and renews the lease no more",
            RaftKvException.Facts.NONE,
            null));
  }
}
