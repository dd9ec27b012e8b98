package io.raftkv.client;

import com.google.protobuf.ByteString;
import io.raftkv.protocol.v1.GetQueueRequest;
import io.raftkv.protocol.v1.LockGrpc;
import io.raftkv.protocol.v1.LockRequest;
import io.raftkv.protocol.v1.LockResponse;
import io.raftkv.protocol.v1.UnlockRequest;
import io.raftkv.protocol.v1.UnlockResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A lock that one client at a time can hold. Waiting clients get it in the order in which they
 * asked. No two acquisitions have the same lease at a time, so threads of one client exclude each
 * other, too. The lock is not reentrant: a holder that acquires it again waits for itself.
 * Thread-safe. Methods throw {@link RaftKvException} if a call fails.
 *
 * <pre>{@code
 * try (HeldLock lock = client.lock("jobs/nightly").acquire()) {
 *   client.txn(Transaction.when(lock.stillHeld()).then(Operation.put("report", text)));
 * }
 * }</pre>
 */
public final class Lock {
  static final Duration TIME_TO_LIVE = Duration.ofSeconds(15);
  private static final Duration REQUEST_MAX = Duration.ofSeconds(5);
  static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

  /** Failures after which another server, or the next leader, may continue the wait. */
  static final Set<String> TRANSIENT_CODES =
      Set.of(
          RaftKvException.UNREACHABLE,
          RaftKvException.CONNECTION_LOST,
          RaftKvException.DEADLINE_EXCEEDED,
          "no_leader",
          "overloaded",
          "timeout",
          "recovering",
          "shutting_down");

  /** Failures of a spare lease that somebody has revoked, or that other credentials have got. */
  private static final Set<String> LEASE_CODES = Set.of("lease_not_found", "forbidden");

  private final ClientCore core;
  private final Duration deadline;
  private final ByteString name;
  private final Duration timeToLive;

  private Lock(ClientCore core, Duration deadline, ByteString name, Duration timeToLive) {
    this.core = core;
    this.deadline = deadline;
    this.name = name;
    this.timeToLive = timeToLive;
  }

  static Lock named(ClientCore core, Duration deadline, String name) {
    return new Lock(core, deadline, ByteString.copyFromUtf8(name), TIME_TO_LIVE);
  }

  /**
   * Returns the same lock with another time to live, after which the lock is free if its holder has
   * died. The default is 15 seconds.
   *
   * @throws IllegalArgumentException if the time is not positive
   */
  public Lock timeToLive(Duration time) {
    var unused = TimesToLive.millis(time); // rejects a bad time here
    return new Lock(core, deadline, name, time);
  }

  /** Waits until this client holds the lock. An interrupt of the thread ends the wait. */
  public HeldLock acquire() {
    return acquire(ByteSequence.EMPTY, UNLIMITED).orElseThrow();
  }

  /**
   * Waits for the lock, but not longer than this time. The result is empty if another client still
   * holds it then. Zero does not wait.
   */
  public Optional<HeldLock> tryAcquire(Duration timeout) {
    return acquire(ByteSequence.EMPTY, timeout);
  }

  Optional<HeldLock> acquire(ByteSequence value, Duration timeout) {
    long began = System.nanoTime();
    LeaseTimes spare = core.spareLeases().take(name, timeToLive);
    if (spare != null) {
      Lease lease = new Lease(core, deadline, spare);
      lease.start();
      try {
        return acquire(lease, value, timeout, began);
      } catch (RaftKvException failure) {
        if (!LEASE_CODES.contains(failure.code())) {
          throw failure;
        }
      }
    }
    Lease lease = Blocking.of(new AsyncLeases(core, deadline).open(timeToLive));
    return acquire(lease, value, timeout, began);
  }

  /**
   * Contends with the lease, and ends it unless it gets the lock. A later acquisition may use the
   * lease only if no request is still on its way, which would create the key again after the
   * release.
   */
  private Optional<HeldLock> acquire(
      Lease lease, ByteSequence value, Duration timeout, long began) {
    boolean held = false;
    core.lockLeases().add(lease);
    try {
      requireOpen();
      for (boolean isFirst = true; ; isFirst = false) {
        long left = Math.max(0, nanosOf(timeout) - (System.nanoTime() - began));
        var request = request(lease, value, left);
        LockResponse won = await(request, lease, left).orElse(null);
        requireOpen();
        if (won != null && !lease.isAlive()) {
          throw new RaftKvException(
              "lease_not_found",
              Outcome.NOT_DONE,
              "the lease has ended while the client waited for the lock",
              RaftKvException.Facts.NONE,
              null);
        }
        if (won != null) {
          Contender holder = Contender.of(won.getHolder());
          held = true;
          LockKeyWatch.start(core, lease, holder);
          boolean keepsLease = won.getLeaseReusable() && isFirst && !request.wasRepeated();
          return Optional.of(
              new HeldLock(lease, holder, keepsLease ? () -> unlock(lease, holder) : null));
        }
        if (left == 0) {
          return Optional.empty();
        }
      }
    } finally {
      if (!held) {
        lease.close();
      }
    }
  }

  private void requireOpen() {
    if (core.isClosing()) {
      throw new RaftKvException(
          RaftKvException.CLOSED,
          Outcome.NOT_DONE,
          "the client was closed",
          RaftKvException.Facts.NONE,
          null);
    }
  }

  /**
   * Waits in one short request, so that a server that fails meanwhile is soon replaced. The
   * position in the queue is kept between two requests.
   */
  private RetriedCall<?, ?, Optional<LockResponse>> request(
      Lease lease, ByteSequence value, long nanosLeft) {
    long most =
        Math.min(
            REQUEST_MAX.toNanos(),
            Math.min(deadline.toNanos(), core.settings().retry().attemptTimeout().toNanos()) / 2);
    LockRequest request =
        LockRequest.newBuilder()
            .setName(name)
            .setLease(lease.id())
            .setWaitMillis(Duration.ofNanos(Math.min(most, nanosLeft)).toMillis())
            .setValue(Messages.bytes(value))
            .setKeepPlace(true)
            .build();
    return RetriedCall.start(
        core,
        CallSpec.repeatable(LockGrpc.getLockMethod(), request, Optional::of)
            .expecting(
                failure ->
                    failure.fromServer() && failure.code().equals("lock_taken")
                        ? Optional.empty()
                        : null),
        deadline);
  }

  private Optional<LockResponse> await(
      CompletableFuture<Optional<LockResponse>> request, Lease lease, long nanosLeft) {
    try {
      return Blocking.of(request);
    } catch (RaftKvException failure) {
      requireOpen(); // the closing has revoked the lease
      if (nanosLeft > 0 && lease.isAlive() && TRANSIENT_CODES.contains(failure.code())) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  /**
   * Removes the holder's key, and keeps the lease for a later acquisition. Revokes the lease if it
   * has other keys, and in doubt.
   */
  private void unlock(Lease lease, Contender holder) {
    LeaseTimes times = lease.detach();
    if (times == null) {
      return;
    }
    UnlockRequest request =
        UnlockRequest.newBuilder()
            .setName(name)
            .setLease(times.id())
            .setToken(holder.token())
            .setCheckLease(true)
            .build();
    var call =
        RetriedCall.start(
            core,
            CallSpec.repeatable(LockGrpc.getUnlockMethod(), request, Lock::leavesLeaseFree),
            deadline);
    Blocking.awaitEnd(
        call.own()
            .exceptionally(failure -> false)
            .thenCompose(
                isFree -> {
                  if (!isFree || call.wasRepeated()) {
                    return ClientFuture.own(new AsyncLeases(core, deadline).revoke(times.id()));
                  }
                  core.spareLeases().add(name, times);
                  return CompletableFuture.completedFuture(Optional.empty());
                })
            .whenComplete((released, failure) -> core.lockLeases().remove(lease)),
        deadline);
  }

  private static boolean leavesLeaseFree(UnlockResponse response) {
    return response.getReleased() && response.getLeaseHasNoKeys();
  }

  /**
   * Returns the holder and the clients that wait, at most 1000, in the order in which they get the
   * lock.
   */
  public List<Contender> contenders() {
    return Blocking.of(
        RetriedCall.start(
            core,
            CallSpec.read(
                LockGrpc.getGetQueueMethod(),
                GetQueueRequest.newBuilder().setName(name).build(),
                response -> response.getContendersList().stream().map(Contender::of).toList()),
            deadline));
  }

  /** Returns the nanoseconds of a timeout of any size; none for a negative one. */
  static long nanosOf(Duration timeout) {
    return Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
  }

  ByteString name() {
    return name;
  }
}
