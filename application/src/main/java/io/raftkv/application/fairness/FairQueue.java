package io.raftkv.application.fairness;

import io.raftkv.application.port.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One class of work, with its limit and its waiting requests. Below the limit, a request starts at
 * once and is only counted. Beyond it, users take turns, and within a user its connections. A
 * client without waiting work may also use a small reserve, so a quiet one rarely waits at all.
 *
 * <p>Thread-safe; no method blocks.
 */
final class FairQueue {
  static final Duration TICK = Duration.ofMillis(50);

  /** The time without an end of any work that counts as a stall. */
  private static final long STALL_NANOS = Duration.ofMillis(500).toNanos();

  private static final int IDLE_FLOWS_MAX = 1_024;

  // A client may queue so many times the free memory. So some is always left for the next client.
  private static final int CONNECTION_FACTOR = 4;
  private static final int USER_FACTOR = 8;

  private final LongSupplier bytesMax;
  private final long stuckNanos;
  private final Scheduler scheduler;

  // Guarded by this.
  private final ConcurrencyLimit limit;
  private final Flow<Work> waiting = new Flow<>(null);
  private final UnderWay regular = new UnderWay();
  private final UnderWay reserve = new UnderWay();
  private final Map<ClientId, Shedding> shedding = new HashMap<>();
  private volatile boolean isShedding;
  private volatile long waitingBytes;
  private long period;
  private long periodBegan;
  private boolean hasTimer;
  private long refused;
  private long lastEnd;
  private long lastStall;
  private long firstDeadline; // no waiting work is overdue before this

  /** A request's work, which is either started or refused, once. */
  abstract static class Work {
    private final long bytes;
    private final long cost;

    // Guarded by the queue.
    private @Nullable Flow<Work> flow;
    private ClientId sender = ClientId.INTERNAL; // set with the flow
    private @Nullable UnderWay counted;
    private long arrived;
    private long waitNanos;
    private long patienceNanos;
    private long bytesAhead; // of its connection at its arrival, with itself
    private long began;
    private long period;
    private long round;
    private boolean wasLight;

    /**
     * Creates work.
     *
     * @param bytes its memory while it waits
     * @param cost its cost as far as that is known beforehand
     */
    Work(long bytes, long cost) {
      this.bytes = bytes;
      this.cost = cost;
    }

    abstract ClientId client();

    /** Returns the name of the request's method or route. */
    abstract String method();

    /** Returns the longest wait while the work's connection has a lasting excess. */
    abstract long waitNanosMax();

    /** Returns the longest wait otherwise, which is about as long as its caller waits. */
    abstract long patienceNanos();

    /**
     * Begins the work, and later calls {@link FairQueue#end}. After a wait, it must do so on
     * another stack.
     */
    abstract void start(boolean hasWaited);

    abstract void refuse();
  }

  /** The cost of the work that has begun in this period and in the one before, and not ended. */
  private static final class UnderWay {
    long recent;
    long earlier;

    long sum() {
      return recent + earlier;
    }

    void age(long periods) {
      earlier = periods == 1 ? recent : 0;
      recent = 0;
    }
  }

  /**
   * Creates an empty queue.
   *
   * @param bytesMax the memory for waiting work, as far as other queues leave it
   * @param stuck work stops counting after once to twice this time. So a shard without a quorum, or
   *     a client that does not read, stops nobody else
   */
  FairQueue(ConcurrencyLimit limit, LongSupplier bytesMax, Duration stuck, Scheduler scheduler) {
    this.limit = limit;
    this.bytesMax = bytesMax;
    this.stuckNanos = stuck.toNanos();
    this.scheduler = scheduler;
    periodBegan = scheduler.nanoTime();
    firstDeadline = periodBegan;
    lastEnd = periodBegan;
    lastStall = periodBegan;
  }

  private enum Decision {
    START,
    WAIT,
    REFUSE
  }

  void submit(Work work) {
    switch (decide(work, scheduler.nanoTime())) {
      case START -> work.start(false);
      case REFUSE -> work.refuse();
      case WAIT -> {}
    }
  }

  private synchronized Decision decide(Work work, long now) {
    age(now);
    lastEnd = regular.sum() == 0 && waiting.bytes() == 0 ? now : lastEnd; // idle, not stalled
    boolean hasRoom = waiting.bytes() == 0 && regular.sum() < limit.now();
    if (hasRoom && !isShedding) {
      count(work, regular, now);
      return Decision.START;
    }
    setTimer();
    ClientId client = work.client();
    Flow<Work> user = waiting.child(client.user());
    Flow<Work> connection = user.child(client.connection());
    work.flow = connection;
    work.sender = client;
    Shedding excess = shedding.get(client);
    if (excess != null) {
      excess.read(work.method());
    }
    if (hasRoom) {
      count(work, regular, now);
      return Decision.START;
    }
    // A busy connection leaves some of the reserve to others, and so does a busy user.
    int eighths = 2 + (connection.isIdle() ? 1 : 0) + (user.isIdle() ? 1 : 0);
    long room = limit.least() * eighths / 8 - reserve.sum();
    if (connection.bytes() == 0 && work.cost <= room) {
      connection.charge(work.cost);
      count(work, reserve, now);
      return Decision.START;
    }
    long free = bytesMax.getAsLong() - waiting.bytes() - work.bytes;
    boolean isFull =
        waiting.bytes() > 0
            && (connection.bytes() > CONNECTION_FACTOR * free || user.bytes() > USER_FACTOR * free);
    work.arrived = now;
    work.waitNanos = work.waitNanosMax();
    work.patienceNanos = work.patienceNanos();
    if (isFull && connection.bytes() > 0) {
      beginShedding(work);
    }
    if ((excess != null
            && excess.refuses(work.method(), work.bytes, connection.bytes(), work.waitNanos))
        || isFull) {
      refused++;
      return Decision.REFUSE;
    }
    noteDeadline(work);
    connection.add(work, work.bytes, work.cost);
    work.bytesAhead = connection.bytes();
    waitingBytes = waiting.bytes();
    return Decision.WAIT;
  }

  private long deadlineOf(Work work) {
    Shedding excess = isShedding ? shedding.get(work.sender) : null;
    return work.arrived
        + (excess != null && excess.concerns(work.waitNanos) ? work.waitNanos : work.patienceNanos);
  }

  private void noteDeadline(Work work) {
    long deadline = deadlineOf(work);
    if (deadline - firstDeadline < 0) {
      firstDeadline = deadline;
    }
  }

  private void beginShedding(Work work) {
    Shedding excess = shedding.computeIfAbsent(work.sender, _ -> new Shedding());
    if (!excess.concerns(work.waitNanos)) {
      firstDeadline = work.arrived; // other work of the connection may be overdue now
    }
    excess.waitedInVain(work.waitNanos);
    isShedding = true;
  }

  /** Returns false if {@link #sheds} would refuse no request. Takes no lock. */
  boolean isShedding() {
    return isShedding;
  }

  /**
   * Returns whether a request is refused before it is read, like the earlier ones of its method.
   */
  synchronized boolean sheds(ClientId client, String method, long waitNanosMax) {
    Shedding excess = shedding.get(client);
    if (excess == null) {
      return false;
    }
    Flow<Work> connection = waiting.child(client.user()).child(client.connection());
    boolean sheds = excess.refusesHead(method, connection.bytes(), waitNanosMax);
    refused += sheds ? 1 : 0;
    return sheds;
  }

  /** Notes a request that was not shed, and whose body is still to come. */
  synchronized void expect(ClientId client, String method) {
    Shedding excess = shedding.get(client);
    if (excess != null) {
      excess.expect(method);
    }
  }

  private void count(Work work, UnderWay in, long now) {
    work.wasLight = regular.sum() < limit.least();
    work.counted = in;
    work.began = now;
    work.period = period;
    work.round = limit.round();
    in.recent += work.cost;
    if (work.flow != null) {
      work.flow.addUnderWay(work.cost);
      Shedding excess = shedding.get(work.sender);
      if (excess != null) {
        excess.served(work.bytes);
      }
    }
  }

  private void age(long now) {
    if (now - periodBegan >= stuckNanos) {
      long periods = (now - periodBegan) / stuckNanos;
      regular.age(periods);
      reserve.age(periods);
      period += periods;
      periodBegan += periods * stuckNanos;
    }
  }

  /**
   * Ends started work, and starts the next.
   *
   * @param wasServed false if the time of the work says nothing about the load
   * @param furtherCost the cost that only the reply has shown
   */
  void end(Work work, boolean wasServed, long furtherCost) {
    long now = scheduler.nanoTime();
    List<Work> due;
    synchronized (this) {
      UnderWay counted = Objects.requireNonNull(work.counted);
      counted.recent -= work.period == period ? work.cost : 0;
      counted.earlier -= work.period == period - 1 ? work.cost : 0;
      Flow<Work> flow = work.flow;
      if (flow != null) {
        flow.addUnderWay(-work.cost);
      }
      lastStall = now - lastEnd > STALL_NANOS ? now : lastStall;
      lastEnd = now;
      if (flow != null && outgrowsService(work, flow)) {
        beginShedding(work);
        setTimer();
      }
      if (wasServed) {
        limit.observe(now - work.began, work.cost, work.round, work.wasLight, waiting.bytes() > 0);
      }
      if (waiting.bytes() == 0) {
        return;
      }
      if (flow != null && furtherCost > 0) {
        flow.charge(furtherCost);
      }
      due = due(now);
      // Otherwise the slow work of another client, such as a throttled tenant, would fill the
      // limit.
      while (flow != null && furtherCost <= work.cost && flow.isBelowShare(limit.now())) {
        due.add(flow.next());
        count(due.getLast(), regular, now);
      }
      waitingBytes = waiting.bytes();
    }
    due.forEach(next -> next.start(true));
  }

  /**
   * Returns whether the wait of this work shows that the last work of its connection will wait in
   * vain. A wait through a stall shows nothing, since the queue is served faster afterwards.
   */
  private boolean outgrowsService(Work work, Flow<Work> connection) {
    double waited = work.began - work.arrived;
    return work.bytesAhead > 0
        && waited >= work.waitNanos
        && work.arrived - lastStall >= 0
        && waited * connection.bytes() / work.bytesAhead > 2.0 * work.patienceNanos;
  }

  private List<Work> due(long now) {
    age(now);
    List<Work> due = new ArrayList<>(1);
    while (waiting.bytes() > 0 && regular.sum() < limit.now()) {
      due.add(waiting.next());
      count(due.getLast(), regular, now);
    }
    return due;
  }

  private void setTimer() {
    if (!hasTimer) {
      hasTimer = true;
      scheduler.runAfter(TICK, this::tick);
    }
  }

  private void tick() {
    long now = scheduler.nanoTime();
    List<Work> overdue;
    List<Work> due;
    synchronized (this) {
      overdue = now - firstDeadline < 0 ? List.of() : removeOverdue(now);
      refused += overdue.size();
      shedding.values().removeIf(Shedding::endsAtTick);
      isShedding = !shedding.isEmpty();
      overdue.forEach(this::beginShedding);
      due = due(now);
      var _ = waiting.forgetIdle(waiting.bytes() == 0 ? 0 : IDLE_FLOWS_MAX);
      waitingBytes = waiting.bytes();
      hasTimer = false;
      if (waiting.bytes() > 0 || isShedding) {
        setTimer();
      }
    }
    due.forEach(work -> work.start(true));
    overdue.forEach(Work::refuse);
  }

  /** Visits all waiting work, which holds up the event loops. */
  private List<Work> removeOverdue(long now) {
    List<Work> overdue = new ArrayList<>();
    firstDeadline = now + Long.MAX_VALUE / 2;
    waiting.removeOverdue(
        work -> {
          boolean isOverdue = now - deadlineOf(work) >= 0;
          if (!isOverdue) {
            noteDeadline(work);
          }
          return isOverdue;
        },
        overdue);
    return overdue;
  }

  synchronized long limit() {
    return limit.now();
  }

  /** Takes no lock, so another queue may ask. */
  long waitingBytes() {
    return waitingBytes;
  }

  synchronized long refused() {
    return refused;
  }
}
