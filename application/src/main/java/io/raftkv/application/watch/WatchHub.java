package io.raftkv.application.watch;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens and manages all watches of a group. Thread-safe. All work is done on the one thread of the
 * loop.
 *
 * <p>One turn of the loop reports everything that was published since the last turn. So each change
 * costs less when there are many.
 */
public final class WatchHub implements PermittedWatches {
  /**
   * The interval at which the loop reports progress and authorizes callers again while nothing is
   * published.
   */
  private static final Duration TICK = Duration.ofMillis(500);

  /** The time for which a watch that may start stale waits for a quorum. */
  private static final Duration QUORUM_WAIT = Duration.ofSeconds(1);

  private final StateMachine stateMachine;
  private final WatchLoop loop;
  private final ReadGate gate;
  private final LongSupplier nanoTime;
  private final BooleanSupplier open;
  private volatile BooleanSupplier hasLeader = () -> true;
  private final ScheduledExecutorService executor;
  private final AtomicBoolean woken = new AtomicBoolean();
  private final WatchObserver observer;
  private final List<Subscription> progressRequests = new ArrayList<>(); // guarded by itself
  private volatile @Nullable Future<?> ticks;
  private volatile boolean stopping;
  private long knownTransfers; // apply thread only

  /**
   * Creates a hub without watches.
   *
   * @param gate the gate through which a new watch learns what others have acknowledged
   * @param open whether the state has caught up with the end of the log
   * @param executor an executor with one thread, for the watches only; the hub does not shut it
   *     down
   */
  public WatchHub(
      StateMachine stateMachine,
      ReadGate gate,
      BooleanSupplier open,
      ScheduledExecutorService executor,
      WatchReads reads,
      WatchObserver observer,
      LongSupplier nanoTime) {
    this.stateMachine = stateMachine;
    this.loop = new WatchLoop(stateMachine, this::schedule, reads, observer, nanoTime);
    this.gate = gate;
    this.nanoTime = nanoTime;
    this.observer = observer;
    this.open = open;
    this.executor = executor;
  }

  /** Sets when the node hears of new changes. At other times, quiet watches get no progress. */
  public void reportProgressWhile(BooleanSupplier following) {
    hasLeader = following;
  }

  /** Starts to check the watches at intervals, even while nothing is published. */
  public void start() {
    // The hubs of all groups share a thread, which wakes once if their ticks fall together.
    long first = TICK.toNanos() - Math.floorMod(nanoTime.getAsLong(), TICK.toNanos());
    ticks =
        executor.scheduleWithFixedDelay(
            () -> run(this::tick), first, TICK.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Ends all watches, so that their clients go to another node, and opens no more. */
  public void stop() {
    stopping = true;
    Future<?> started = ticks;
    if (started != null) {
      started.cancel(false); // the executor would keep the state of a closed group in memory
    }
    execute(() -> loop.endAll(new WatchSignal.Refused(Refusal.SHUTTING_DOWN)));
  }

  /** Returns why the hub serves no watches now; null while it serves. */
  public @Nullable Refusal unavailableReason() {
    if (stopping || !open.getAsBoolean()) {
      return stopping ? Refusal.SHUTTING_DOWN : Refusal.RECOVERING;
    }
    return gate.unavailableReason();
  }

  /** Reports the error of a watch that runs outside the hub. */
  public void failed(RuntimeException error) {
    observer.failed(error);
  }

  public int watches() {
    return loop.count();
  }

  /**
   * Notes that a new state was published. Neither blocks nor throws; cheap if there are no watches.
   */
  public void published() {
    long transfers = stateMachine.ownership().journal().position();
    if (transfers != knownTransfers) {
      knownTransfers = transfers;
      execute(() -> loop.tick(null)); // watches follow their keys
    }
    if (loop.count() > 0 && woken.compareAndSet(false, true)) {
      execute(
          () -> {
            woken.set(false); // reset first: a later publication wakes the loop again
            loop.dispatchBatched();
          });
    }
  }

  private void tick() {
    if (loop.count() > 0) {
      Refusal unavailableReason = gate.unavailableReason();
      boolean isCutOff = !hasLeader.getAsBoolean();
      execute(
          () -> {
            loop.cutOff(isCutOff);
            loop.tick(unavailableReason);
          });
    }
  }

  @Override
  public Watch open(WatchQuery query, WatchPermit permit, Watcher watcher) {
    Subscription subscription = new Subscription(query, permit, watcher);
    if (stopping || !open.getAsBoolean()) {
      begin(subscription, stopping ? Refusal.SHUTTING_DOWN : Refusal.RECOVERING);
    } else if (query.resume() != null) { // from a store with shards
      execute(() -> loop.end(subscription, WatchSignal.Compacted.OVER_SHARDS));
    } else {
      var _ =
          whenStartable(query)
              .whenComplete(
                  (reached, error) -> {
                    // Clients may write before the thread of the watches has time for this one.
                    subscription.openedAt(stateMachine.view().revision());
                    Refusal refusal = error == null ? reached.refusal() : Refusal.NO_LEADER;
                    if (refusal == null
                        && startsTooLate(query)
                        && stateMachine.role().refusesWrites()) {
                      begin(
                          subscription, Refusal.NOT_PRIMARY); // the primary may have that revision
                    } else if (refusal == null && startsTooLate(query)) {
                      var lost = new WatchSignal.Compacted(query.startRevision(), nextRevision());
                      execute(() -> loop.end(subscription, lost));
                    } else {
                      begin(subscription, refusal);
                    }
                  });
    }
    return new Handle(subscription);
  }

  private boolean startsTooLate(WatchQuery query) {
    return query.refusesFuture() && query.startRevision() > nextRevision();
  }

  private long nextRevision() {
    return stateMachine.view().revision() + 1;
  }

  /**
   * Waits for the state at which a watch begins. A watch from a known revision needs no barrier.
   * Any other watch must report everything later than this call, and nothing earlier.
   */
  private CompletableFuture<ReadBarrier.Reached> whenStartable(WatchQuery query) {
    if (query.startRevision() > 0) {
      return gate.whenReadable(
          startsTooLate(query) ? ReadConsistency.LINEARIZABLE : ReadConsistency.STALE);
    }
    CompletableFuture<ReadBarrier.Reached> current =
        gate.whenReadable(ReadConsistency.LINEARIZABLE);
    if (!query.mayStartStale()) {
      return current;
    }
    CompletableFuture<Boolean> confirmed =
        current.handle((reached, error) -> error == null && reached.refusal() == null);
    if (!confirmed.isDone()) {
      schedule(QUORUM_WAIT, () -> confirmed.complete(false));
    }
    return confirmed.thenCompose(
        isConfirmed -> isConfirmed ? current : gate.whenReadable(ReadConsistency.STALE));
  }

  private void begin(Subscription subscription, @Nullable Refusal refusal) {
    execute(
        () -> {
          if (refusal == null && !stopping) {
            loop.begin(subscription);
          } else {
            loop.end(
                subscription,
                new WatchSignal.Refused(refusal == null ? Refusal.SHUTTING_DOWN : refusal));
          }
        });
  }

  /** Responds to all waiting requests in one turn, and so at one revision. */
  private void reportProgress() {
    List<Subscription> requested;
    synchronized (progressRequests) {
      requested = List.copyOf(progressRequests);
      progressRequests.clear();
    }
    loop.requestProgress(requested);
  }

  private void execute(Runnable task) {
    schedule(Duration.ZERO, task);
  }

  private void schedule(Duration delay, Runnable task) {
    try {
      if (delay.isZero()) {
        executor.execute(() -> run(task));
      } else {
        var _ = executor.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
      }
    } catch (RejectedExecutionException stopped) {
      // The node is about to exit, which closes the connections of all watchers.
      assert stopping;
    }
  }

  /**
   * Runs a task of the loop. The executor would hide an exception of the task, and would never run
   * a periodic task again.
   */
  private void run(Runnable task) {
    try {
      task.run();
      loop.endTurn();
    } catch (RuntimeException exception) {
      loop.fail(exception);
    } catch (Error error) {
      UncaughtErrors.report(error);
    }
  }

  /** The handle through which a watcher controls its watch. */
  private final class Handle implements Watch {
    private final Subscription subscription;
    private final AtomicBoolean isResuming = new AtomicBoolean();

    Handle(Subscription subscription) {
      this.subscription = subscription;
    }

    @Override
    public void ready() {
      if (isResuming.compareAndSet(false, true)) {
        execute(
            () -> {
              isResuming.set(false);
              loop.ready(subscription);
            });
      }
    }

    @Override
    public void requestProgress() {
      synchronized (progressRequests) {
        progressRequests.add(subscription);
        if (progressRequests.size() == 1) {
          execute(WatchHub.this::reportProgress);
        }
      }
    }

    @Override
    public void cancel() {
      execute(() -> loop.cancel(subscription));
    }
  }
}
