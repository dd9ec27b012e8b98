package io.raftkv.client;

import com.google.protobuf.ByteString;
import io.raftkv.protocol.v1.GetQueueRequest;
import io.raftkv.protocol.v1.LockGrpc;
import io.raftkv.protocol.v1.LockRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A lock that one client at a time can hold. Waiting clients get it in the order in which they
 * asked. Each acquisition has a lease of its own, so threads of one client exclude each other, too.
 * The lock is not reentrant: a holder that acquires it again waits for itself. Thread-safe. Methods
 * throw {@link RaftKvException} if a call fails.
 *
 * <pre>{@code
 * try (HeldLock lock = client.lock("jobs/nightly").acquire()) {
 *   client.txn(Transaction.when(lock.stillHeld()).then(Operation.put("report", text)));
 * }
 * }</pre>
 */
public final class Lock {
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(15);
  private static final Duration REQUEST_MAX = Duration.ofSeconds(5);
  private static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

  /** Failures after which another server, or the next leader, may continue the wait. */
  private static final Set<String> TRANSIENT_CODES =
      Set.of(
          RaftKvException.UNREACHABLE,
          RaftKvException.CONNECTION_LOST,
          RaftKvException.DEADLINE_EXCEEDED,
          "no_leader",
          "overloaded",
          "timeout",
          "recovering",
          "shutting_down");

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
    Lease lease = Blocking.of(new AsyncLeases(core, deadline).open(timeToLive));
    boolean held = false;
    try {
      while (true) {
        long left = nanosOf(timeout) - (System.nanoTime() - began);
        Optional<Contender> contender = request(lease, value, Math.max(0, left));
        if (contender.isPresent()) {
          held = true;
          LockKeyWatch.start(core, lease, contender.get());
          return Optional.of(new HeldLock(lease, contender.get()));
        }
        if (left <= 0) {
          return Optional.empty();
        }
      }
    } finally {
      if (!held) {
        lease.close();
      }
    }
  }

  /**
   * Waits in one short request, so that a server that fails meanwhile is soon replaced. The
   * position in the queue is kept between two requests.
   */
  private Optional<Contender> request(Lease lease, ByteSequence value, long nanosLeft) {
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
    try {
      return Blocking.of(
          RetriedCall.start(
              core,
              CallSpec.repeatable(
                      LockGrpc.getLockMethod(),
                      request,
                      response -> Optional.of(Contender.of(response.getHolder())))
                  .expecting(
                      failure ->
                          failure.fromServer() && failure.code().equals("lock_taken")
                              ? Optional.empty()
                              : null),
              deadline));
    } catch (RaftKvException failure) {
      if (nanosLeft > 0 && lease.isAlive() && TRANSIENT_CODES.contains(failure.code())) {
        return Optional.empty();
      }
      throw failure;
    }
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
