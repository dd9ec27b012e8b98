package io.raftkv.client;

import io.raftkv.protocol.v1.GetLeaderRequest;
import io.raftkv.protocol.v1.LeaderElectionGrpc;
import io.raftkv.protocol.v1.ProclaimRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * An election, which one client at a time wins. It is a {@link Lock} whose holder shows a value to
 * others, such as its address. Thread-safe. Methods throw {@link RaftKvException} if a call fails.
 */
public final class LeaderElection {
  private static final Duration REQUEST_MAX = Duration.ofSeconds(5);

  private final ClientCore core;
  private final Duration deadline;
  private final Lock lock;

  LeaderElection(ClientCore core, Duration deadline, Lock lock) {
    this.core = core;
    this.deadline = deadline;
    this.lock = lock;
  }

  /** Returns the same election with another time to live, as {@link Lock#timeToLive} does. */
  public LeaderElection timeToLive(Duration time) {
    return new LeaderElection(core, deadline, lock.timeToLive(time));
  }

  /**
   * Waits until this client leads, also through outages of the store. Closing the result ends the
   * leadership.
   *
   * @param value what others see while this client leads
   */
  public HeldLock campaign(String value) {
    return tryCampaign(value, Lock.UNLIMITED).orElseThrow();
  }

  /**
   * Enters the election until the result is closed, and again after each leadership. Does not
   * block.
   *
   * @param value what others see while this client leads
   */
  public Candidate stand(String value, LeaderListener listener) {
    return new Candidate(core, deadline, lock, value, listener).start();
  }

  /** Campaigns as {@link #campaign} does, but gives up after this time. */
  public Optional<HeldLock> tryCampaign(String value, Duration timeout) {
    long began = System.nanoTime();
    while (true) {
      try {
        Duration left = Duration.ofNanos(Lock.nanosOf(timeout) - (System.nanoTime() - began));
        Optional<HeldLock> leadership = lock.acquire(ByteSequence.utf8(value), left);
        leadership.ifPresent(HeldLock::endLeaseAtRelease); // others see it, and may attach keys
        return leadership;
      } catch (RaftKvException failure) {
        boolean passes =
            Lock.TRANSIENT_CODES.contains(failure.code())
                || failure.code().equals("lease_not_found");
        if (!passes || System.nanoTime() - began >= Lock.nanosOf(timeout)) {
          throw failure;
        }
        LockSupport.parkNanos(core.settings().retry().initialBackoff().toNanos());
      }
    }
  }

  /**
   * Changes the value that others see. Fails with {@code lock_lost} if the client leads no more.
   */
  public void proclaim(HeldLock leadership, String value) {
    var unused =
        Blocking.of(
            RetriedCall.start(
                core,
                CallSpec.repeatable(
                    LeaderElectionGrpc.getProclaimMethod(),
                    ProclaimRequest.newBuilder()
                        .setName(lock.name())
                        .setLease(leadership.lease().id())
                        .setToken(leadership.token())
                        .setValue(Messages.bytes(ByteSequence.utf8(value)))
                        .build(),
                    response -> Contender.of(response.getLeader())),
                deadline));
  }

  /** Returns the leader, or nothing if nobody leads. */
  public Optional<Contender> leader() {
    return leader(0, Duration.ZERO);
  }

  /**
   * Waits until there is another leader than the given one, it has another value, or nobody leads.
   * Returns the unchanged leader if the time is over before.
   *
   * @param known the leader that the caller knows; empty if nobody led
   */
  public Optional<Contender> awaitChange(Optional<Contender> known, Duration timeout) {
    long seen = known.map(Contender::revision).orElse(0L);
    long began = System.nanoTime();
    long most =
        Math.min(
            REQUEST_MAX.toNanos(),
            Math.min(deadline.toNanos(), core.settings().retry().attemptTimeout().toNanos()) / 2);
    while (true) {
      long left = Lock.nanosOf(timeout) - (System.nanoTime() - began);
      Optional<Contender> leader =
          leader(seen, Duration.ofNanos(Math.max(0, Math.min(left, most))));
      if (left <= 0 || leader.map(Contender::revision).orElse(0L) != seen) {
        return leader;
      }
    }
  }

  private Optional<Contender> leader(long seen, Duration wait) {
    return Blocking.of(
        RetriedCall.start(
            core,
            CallSpec.read(
                LeaderElectionGrpc.getGetLeaderMethod(),
                GetLeaderRequest.newBuilder()
                    .setName(lock.name())
                    .setSeenRevision(seen)
                    .setWaitMillis(wait.toMillis())
                    .build(),
                response ->
                    response.hasLeader()
                        ? Optional.of(Contender.of(response.getLeader()))
                        : Optional.<Contender>empty()),
            deadline));
  }
}
