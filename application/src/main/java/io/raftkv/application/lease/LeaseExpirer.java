package io.raftkv.application.lease;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.port.log.LeaderTerm;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the time of all leases while this node leads, and proposes the end of those that nobody
 * renews. A renewal changes only this clock, unless the lease has a checkpoint. Thread-safe.
 *
 * <p>No lease may end early for a client that is alive, so only time in which clients could renew
 * counts:
 *
 * <ul>
 *   <li>The clock advances at a tick, and only if a quorum still follows this node then. So it
 *       stands still while the node is cut off.
 *   <li>It advances by {@link #COUNTED_NANOS_MAX} at most, however long ago the last tick was. So
 *       it leaves out the time during which the process or the machine was suspended.
 *   <li>A node that becomes the leader gives each lease the time of its checkpoint, or else its
 *       full time again. The end of a lease is void unless it is applied in the term in which it
 *       was decided.
 * </ul>
 *
 * <p>A renewal takes effect at once, and is acknowledged after a quorum has confirmed that this
 * node led when the renewal came. So a later leader has taken over after that moment, and cannot
 * end the lease within the time in that response. For the same reason, no response names more time
 * than a checkpoint would leave, and a renewal is acknowledged only once the log has cleared the
 * checkpoint.
 */
public final class LeaseExpirer implements LeaseRenewer, ChangeListener {
  /** The time between two ticks. */
  public static final Duration PERIOD = Duration.ofMillis(100);

  /** The longest time that counts between two ticks. */
  private static final long COUNTED_NANOS_MAX = 2 * PERIOD.toNanos();

  /** The number of leases that end together. Other writes wait for their keys to be removed. */
  private static final int ENDED_AT_ONCE = 500;

  /** The number of their keys after which no further lease joins them. */
  private static final int KEYS_AT_ONCE = 2_000;

  private static final Comparator<Timer> BY_TIME =
      Comparator.comparingLong((Timer timer) -> timer.checkNanos)
          .thenComparingLong(timer -> timer.lease.id());

  private final StateMachine machine;
  private final LeaderTerm leader;
  private final Function<Command, CompletableFuture<WriteReply>> log;
  private final long checkpointIntervalNanos;
  private final LongSupplier nanoTime;
  private final long countedNanosMax;
  private final @Nullable TestClock testClock;
  private final LongAdder expired = new LongAdder();

  // Guarded by this.
  private final Map<Long, Timer> timers = new HashMap<>();
  private final TreeSet<Timer> byTime = new TreeSet<>(BY_TIME);
  private LeaseCheckpointer checkpointer;
  private long term = LeaderTerm.NONE;
  private long countedNanos; // the time of the leases' clock at the last tick
  private long tickNanos; // the time of the system at the last tick
  private boolean confirming;
  private boolean ending; // whether a proposal is under way
  private CompletableFuture<Boolean> lastEnding = CompletableFuture.completedFuture(false);

  /**
   * A test's clock, whose jumps forward count in full. That gives up the protection against
   * suspended and isolated leaders.
   *
   * @param expireKeys removes the keys that are due. Each request waits for that, and for the ends
   *     of all overdue leases
   */
  public record TestClock(InstantSource clock, Supplier<CompletableFuture<?>> expireKeys) {}

  /**
   * The end of a lease. A renewal leaves {@code checkNanos} as it is. The timer moves within the
   * order when its old time comes, so once in a time to live or an interval of checkpoints at most.
   */
  private static final class Timer {
    private final Lease lease;
    private long endNanos;
    private long idleSinceNanos; // the last renewal or checkpoint
    private long checkNanos; // changed only outside of the order
    private boolean isEnding; // whether the end was proposed and may be applied

    Timer(Lease lease, long nowNanos, long millis) {
      this.lease = lease;
      restart(nowNanos, millis);
    }

    void restart(long nowNanos, long millis) {
      endNanos = nowNanos + millis * 1_000_000;
      idleSinceNanos = nowNanos;
    }
  }

  /**
   * Creates an expirer, which must be notified of the changes of the leases.
   *
   * @param log proposes a command, and returns its outcome
   * @param checkpointInterval the time without a renewal after which the remaining time of a lease
   *     is logged; zero for never
   * @param testClock the clock that measures the leases instead of {@code nanoTime}; null for none
   */
  public LeaseExpirer(
      StateMachine machine,
      LeaderTerm leader,
      Function<Command, CompletableFuture<WriteReply>> log,
      LongSupplier nanoTime,
      Duration checkpointInterval,
      @Nullable TestClock testClock) {
    this.machine = machine;
    this.leader = leader;
    this.log = log;
    this.checkpointIntervalNanos = TimeUnit.NANOSECONDS.convert(checkpointInterval);
    this.testClock = testClock;
    this.nanoTime = testClock == null ? nanoTime : jumpsForward(testClock.clock());
    this.countedNanosMax = testClock == null ? COUNTED_NANOS_MAX : Long.MAX_VALUE;
    this.tickNanos = this.nanoTime.getAsLong();
    this.checkpointer = new LeaseCheckpointer(LeaderTerm.NONE, machine, log);
  }

  private synchronized LeaseCheckpointer checkpointer() {
    return checkpointer;
  }

  private static LongSupplier jumpsForward(InstantSource clock) {
    return new LongSupplier() {
      private long lastMillis = clock.millis();
      private long passedMillis;

      @Override
      public long getAsLong() {
        long now = clock.millis();
        passedMillis += Math.max(0, now - lastMillis);
        lastMillis = now;
        return passedMillis * 1_000_000;
      }
    };
  }

  /** Counts the time since the last tick. Call this at least once in a {@link #PERIOD}. */
  public void tick() {
    // The primary ends the leases of a standby. A promotion gives each its full time again.
    long current = machine.role().refusesWrites() ? LeaderTerm.NONE : leader.current();
    synchronized (this) {
      if (current == LeaderTerm.NONE) {
        forget();
      }
      if (!enter(current) || confirming) {
        return;
      }
      if (timers.isEmpty()) {
        count(); // nobody's lease can end early
        return;
      }
      confirming = true;
    }
    var _ =
        leader
            .confirmed()
            .whenComplete((confirmed, error) -> ticked(current, error == null ? confirmed : -1));
  }

  private void ticked(long began, long confirmed) {
    synchronized (this) {
      confirming = false;
      if (confirmed != began || term != began) {
        return;
      }
      count();
    }
    endOverdue(began);
    checkpointer().flush();
  }

  private void count() {
    long now = nanoTime.getAsLong();
    countedNanos = nowNanos(now);
    tickNanos = now;
  }

  /**
   * Returns the time of the leases' clock. It is never ahead of what the next tick will count, so a
   * lease that is renewed now gets its full time.
   */
  private long nowNanos(long systemNanos) {
    return countedNanos + Math.min(systemNanos - tickNanos, countedNanosMax);
  }

  /** Returns whether this is the latest term, after a new one has begun if need be. */
  private boolean enter(long current) {
    if (current > term) {
      forget();
      term = current;
      long now = nowNanos(nanoTime.getAsLong());
      if (current > checkpointer.term()) { // a promotion enters the same term again
        checkpointer = new LeaseCheckpointer(current, machine, log);
      }
      boolean isRestored = machine.view().restored(); // the next entry clears all checkpoints
      for (Lease lease : machine.leases().all()) {
        begin(lease, now, isRestored ? lease.timeToLiveMillis() : lease.remainingMillis());
      }
    }
    return current == term && current != LeaderTerm.NONE;
  }

  private void forget() {
    term = LeaderTerm.NONE;
    ending = false;
    timers.clear();
    byTime.clear();
    checkpointer.dropQueued();
  }

  /** Begins to measure the lease's time, unless another group does. */
  private void begin(Lease lease, long now, long millis) {
    if (!lease.isCopy()) {
      Timer timer = new Timer(lease, now, millis);
      timers.put(lease.id(), timer);
      schedule(timer);
    }
  }

  /** Puts the timer in the order, for its end or for its next checkpoint. */
  private void schedule(Timer timer) {
    boolean endsFirst =
        checkpointIntervalNanos == 0
            || timer.endNanos - timer.idleSinceNanos <= checkpointIntervalNanos;
    timer.checkNanos = endsFirst ? timer.endNanos : timer.idleSinceNanos + checkpointIntervalNanos;
    byTime.add(timer);
  }

  private void checkpointIfIdle(Timer timer) {
    if (checkpointIntervalNanos > 0
        && countedNanos - timer.idleSinceNanos >= checkpointIntervalNanos) {
      timer.idleSinceNanos = countedNanos;
      checkpointer.add(timer.lease, Math.ceilDiv(timer.endNanos - countedNanos, 1_000_000));
    }
  }

  /** Proposes the end of some leases, and then of more, as long as there are any. */
  private void endOverdue(long began) {
    List<Timer> overdue;
    CompletableFuture<Boolean> done;
    synchronized (this) {
      overdue = term == began && !ending ? takeOverdue() : List.of();
      if (overdue.isEmpty()) {
        return;
      }
      ending = true;
      done = new CompletableFuture<>();
      lastEnding = done;
    }
    List<Command.OverdueLease> leases =
        overdue.stream()
            .map(timer -> new Command.OverdueLease(timer.lease.id(), timer.lease.grantIndex()))
            .toList();
    var _ =
        log.apply(new Command.EndLeases(began, leases))
            .whenComplete(
                (reply, _) -> {
                  // A lease stays for now if a transaction over several shards has intents on its
                  // keys.
                  boolean applied =
                      reply instanceof WriteReply.Applied(Outcome.LeasesEnded all)
                          && all.leases() == leases.size();
                  if (reply instanceof WriteReply.Applied(Outcome.LeasesEnded ended)) {
                    expired.add(ended.leases());
                  }
                  synchronized (this) {
                    ending &= term != began;
                    if (term == began && !applied) {
                      overdue.forEach(timer -> keep(timer, reply instanceof WriteReply.Refused));
                    }
                  }
                  if (applied) {
                    endOverdue(began);
                  }
                  done.complete(applied);
                });
  }

  /** Returns the number of leases that this node has ended because nobody renewed them. */
  public long expired() {
    return expired.sum();
  }

  private List<Timer> takeOverdue() {
    List<Timer> overdue = new ArrayList<>();
    long keys = 0;
    while (overdue.size() < ENDED_AT_ONCE
        && keys < KEYS_AT_ONCE
        && !byTime.isEmpty()
        && byTime.first().checkNanos <= countedNanos) {
      Timer first = byTime.removeFirst();
      if (first.endNanos <= countedNanos) {
        first.isEnding = true;
        overdue.add(first);
        keys += machine.leases().estimateKeys(first.lease.id(), KEYS_AT_ONCE);
      } else {
        checkpointIfIdle(first);
        schedule(first);
      }
    }
    return overdue;
  }

  /**
   * Puts back a lease whose end was not applied, until the next tick.
   *
   * @param canRenew whether the end will certainly never be applied
   */
  private void keep(Timer timer, boolean canRenew) {
    if (timers.get(timer.lease.id()) == timer) {
      timer.isEnding = !canRenew;
      timer.checkNanos = countedNanos; // leases that cannot end must not keep others waiting
      byTime.add(timer);
    }
  }

  /** Responds as the leader. */
  @Override
  public CompletableFuture<Response> send(Request request) {
    return testClock == null
        ? respond(request)
        : endAllOverdue()
            .thenCompose(_ -> testClock.expireKeys().get())
            .thenCompose(_ -> respond(request));
  }

  /** Counts the time up to now, and completes when no further lease can be ended. */
  @SuppressWarnings("ReferenceEquality") // whether another ending has begun
  private CompletableFuture<Boolean> endAllOverdue() {
    long current = machine.role().refusesWrites() ? LeaderTerm.NONE : leader.current();
    CompletableFuture<Boolean> earlier;
    synchronized (this) {
      if (!enter(current)) {
        return CompletableFuture.completedFuture(false);
      }
      count();
      earlier = ending ? null : lastEnding;
    }
    endOverdue(current);
    CompletableFuture<Boolean> latest;
    synchronized (this) {
      latest = lastEnding;
    }
    return latest == earlier
        ? CompletableFuture.completedFuture(false)
        : latest.thenCompose(isApplied -> isApplied ? endAllOverdue() : latest);
  }

  private CompletableFuture<Response> respond(Request request) {
    long current = leader.current();
    Response response;
    synchronized (this) {
      response = enter(current) ? response(request) : new Response.Refused(Refusal.NO_LEADER);
    }
    checkpointer().flush();
    return response instanceof Response.Refused
        ? CompletableFuture.completedFuture(response)
        : leader
            .confirmed()
            .thenApply(
                confirmed ->
                    confirmed == current ? response : new Response.Refused(Refusal.NO_LEADER));
  }

  private Response response(Request request) {
    if (machine.role().refusesWrites() && !request.renewed().isEmpty()) {
      return new Response.Refused(Refusal.NOT_PRIMARY);
    }
    if (machine.authState().revision() > request.authRevision()) {
      return new Response.AccessChanged();
    }
    long now = nowNanos(nanoTime.getAsLong());
    List<Long> millis = new ArrayList<>(request.renewed().size() + request.queried().size());
    for (long id : request.renewed()) {
      Timer timer = timers.get(id);
      millis.add(timer == null ? GONE : renew(timer, now));
    }
    for (long id : request.queried()) {
      millis.add(remainingMillis(timers.get(id), now));
    }
    // A write is acknowledged only after the leader has applied it.
    return new Response.Remaining(millis, machine.view().revision());
  }

  private long renew(Timer timer, long now) {
    if (timer.isEnding) {
      return ENDING;
    }
    long millis = timer.lease.timeToLiveMillis();
    timer.restart(now, millis); // the client is alive, even if it has to wait for the log
    return checkpointer.tryClear(timer.lease) ? millis : ENDING;
  }

  private long remainingMillis(@Nullable Timer timer, long now) {
    return timer == null
        ? GONE
        : Math.clamp(
            (timer.endNanos - now) / 1_000_000, 0, checkpointer.guaranteedMillis(timer.lease.id()));
  }

  /** Does nothing: the clock does not depend on keys. */
  @Override
  public void changed(Key key, VersionedValue newest) {}

  @Override
  public synchronized void leaseGranted(Lease lease) {
    if (term != LeaderTerm.NONE) {
      begin(lease, nowNanos(nanoTime.getAsLong()), lease.timeToLiveMillis());
    }
  }

  @Override
  public synchronized void leaseEnded(Lease lease) {
    checkpointer.ended(lease.id());
    Timer timer = timers.remove(lease.id());
    if (timer != null) {
      byTime.remove(timer);
    }
  }

  @Override
  public synchronized void replaced() {
    forget();
  }
}
