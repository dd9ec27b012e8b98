package io.raftkv.application.watch;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.fairness.ClientQueue;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.history.ChangeHistory;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs all watches, one step after the other. Only one thread may call its methods, except for
 * {@link #count}.
 *
 * <p>Each step of a watch calls its watcher and its permit, which may throw. Such a watch ends with
 * {@link WatchSignal.Failed}; the other watches go on.
 */
final class WatchLoop {
  /** The number of watches that one client may use up. A watch uses about a kilobyte. */
  private static final int WATCHES_MAX = 100_000;

  /** The cost of a change from history that is sent. One that is only looked at costs 1. */
  private static final int EVENT_COST = 16;

  /** The cost after which watches that are behind let other tasks and clients have the thread. */
  private static final int TURN_COST = 1024 * EVENT_COST;

  /** The cost up to which watches take the results of a read at once, without a further turn. */
  private static final int READ_COST_MAX = 4 * TURN_COST;

  private static final int RESUME_COST = 4 * EVENT_COST;

  private final StateMachine stateMachine;
  private final BiConsumer<Duration, Runnable> timer;
  private final Executor later;
  private final WatchReads reads;
  private final DeliveryBatcher batcher;
  private final WatchObserver observer;
  private final LongSupplier nanoTime;
  private final Set<Subscription> all = new LinkedHashSet<>();
  private final Set<Subscription> awaitingTurn = new HashSet<>();
  private final ClientQueue<Subscription> turns = new ClientQueue<>();
  private final WatchLimit limit = new WatchLimit(WATCHES_MAX);
  private final SyncedWatches synced = new SyncedWatches();
  private final List<Subscription> matching = new ArrayList<>();
  private final List<Subscription> deliveredInTurn = new ArrayList<>();
  private volatile int count;
  private long spent; // on catching up, since other tasks last had the thread
  private boolean isTurnScheduled;
  private boolean isCutOff;
  private long dispatched; // up to here, each change of a synced watch is delivered or due
  private long dispatchedAtTick;
  private long keptAfter; // open watches get later changes even if they are compacted

  /**
   * Creates a loop without watches.
   *
   * @param timer runs a task on the same thread, after a time and the turns of the other watches.
   *     Any thread may call it
   */
  WatchLoop(
      StateMachine stateMachine,
      BiConsumer<Duration, Runnable> timer,
      WatchReads reads,
      WatchObserver observer,
      LongSupplier nanoTime) {
    this.stateMachine = stateMachine;
    this.timer = timer;
    this.later = task -> timer.accept(Duration.ZERO, task);
    this.batcher = new DeliveryBatcher(timer, watch -> step(watch, this::deliverDue));
    this.reads = reads;
    this.observer = observer;
    this.nanoTime = nanoTime;
  }

  /** Returns the number of watches. Any thread may call this method. */
  int count() {
    return count;
  }

  /**
   * Sets whether the store may have changes that this node lacks. Quiet watches then hear nothing.
   */
  void cutOff(boolean now) {
    isCutOff = now;
  }

  void begin(Subscription watch) {
    step(watch, this::start);
  }

  /** Runs one step of a watch, and ends the watch if the step throws. */
  private void step(Subscription watch, Consumer<Subscription> step) {
    try {
      step.accept(watch);
    } catch (RuntimeException error) {
      observer.failed(error);
      end(watch, new WatchSignal.Failed());
    }
  }

  private void start(Subscription watch) {
    if (watch.state() == Subscription.State.ENDED) { // cancelled meanwhile
      return;
    }
    if (!limit.tryAdd(watch.client, watch.query.range())) {
      end(watch, new WatchSignal.Refused(Refusal.OVERLOADED));
      return;
    }
    boolean first = all.isEmpty();
    all.add(watch);
    count = all.size(); // set first: a later publication wakes the loop
    if (first) {
      dispatched = stateMachine.view().revision(); // no watch needs earlier changes
      dispatchedAtTick = dispatched;
      keptAfter = dispatched;
    } else {
      dispatch();
    }
    if (!isAllowed(watch)) {
      return;
    }
    AppliedState view = stateMachine.view();
    KeySpace keySpace = stateMachine.keySpace(); // read after the view: an install may replace it
    long floor = stateMachine.watchFloor();
    watch.begin(view.revision(), floor);
    if (watch.nextRevision() <= floor) {
      endCompacted(watch);
      return;
    }
    if (deliver(watch, new WatchSignal.Opened(watch.nextRevision() - 1))) {
      watch.initial(
          watch.query.initial() ? new InitialKeys(keySpace, view.revision(), null) : null);
      watch.state(Subscription.State.BEHIND);
      resume(watch);
    }
  }

  /** Reports everything that was published to the synced watches. */
  void dispatch() {
    collect();
    batcher.deliverAll();
  }

  /** Reports what was published, except for changes that {@link DeliveryBatcher} delays. */
  void dispatchBatched() {
    collect();
    batcher.deliverUndelayed();
  }

  private void collect() {
    if (all.isEmpty()) {
      return;
    }
    long published = stateMachine.view().revision();
    ChangeHistory history = stateMachine.history(); // read after the view
    while (dispatched < published) {
      Changes changes = changesAt(history, dispatched + 1);
      long next = history.afterBump(dispatched + 1);
      if (changes == null && next > dispatched + 1) {
        dispatched =
            Math.min(next - 1, published); // the rest of a revision bump may not be applied yet
      } else if (changes == null) { // gone from the heap, or skipped by an installed snapshot
        batcher.deliverAll();
        long missing =
            Math.clamp(
                Math.max(stateMachine.watchFloor(), history.cachedAfter()),
                dispatched + 1,
                published);
        for (Subscription watch : List.copyOf(all)) {
          if (watch.state() == Subscription.State.SYNCED && watch.nextRevision() <= missing) {
            watch.advance(dispatched + 1, 0);
            fallBehind(watch);
            later.execute(() -> resume(watch));
          }
        }
        dispatched = missing;
      } else {
        dispatched = changes.revision();
        collect(changes);
      }
    }
  }

  /** Returns the changes of a revision for an open watch, even if they were compacted just now. */
  private @Nullable Changes changesAt(ChangeHistory history, long revision) {
    return revision > Math.min(keptAfter, stateMachine.watchFloor())
        ? history.cached(revision)
        : null;
  }

  private void collect(Changes changes) {
    List<KeyChange> each = changes.changes();
    if (each.size() > 1) {
      Map<Subscription, WatchSignal.Changed> shown = synced.shown(changes);
      batcher.add(changes, shown.keySet(), watch -> Objects.requireNonNull(shown.get(watch)));
      return;
    }
    KeyChange change = each.getFirst();
    matching.clear();
    synced.visit(
        change.key(),
        watch -> {
          if (watch.wants(changes, change, 0)) {
            matching.add(watch);
          }
        });
    WatchSignal.Changed shared = new WatchSignal.Changed(changes, each, List.of(0), false);
    batcher.add(changes, matching, _ -> shared);
  }

  /** Ends the watch's turn at once, since a stream has no room for what all its watches collect. */
  private void deliverDue(Subscription watch) {
    int events = 0;
    for (WatchSignal.Changed signal : watch.takeDue()) {
      if (watch.state() != Subscription.State.SYNCED || !deliverOrLeaveBehind(watch, signal)) {
        break;
      }
      events += signal.shown().size();
    }
    observer.delivered(events);
    watch.endTurn();
  }

  /** Returns whether the signal was delivered. If not, the watch is behind, or has ended. */
  private boolean deliverOrLeaveBehind(Subscription watch, WatchSignal.Changed signal) {
    boolean current = watch.permit.isCurrent();
    if (current
        && watch.isReady()
        && deliver(watch, signal.hasMore() ? signal.slice(0, signal.shown().size()) : signal)) {
      if (signal.hasMore()) {
        watch.advance(signal.of().revision(), signal.positions().getLast() + 1);
        fallBehind(watch);

        later.execute(() -> resume(watch));
      } else {
        watch.advance(signal.of().revision() + 1, 0);
      }
      return true;
    }
    if (watch.state() == Subscription.State.SYNCED) {
      watch.advance(signal.of().revision(), 0);
      fallBehind(watch);
      if (!current || watch.isReady()) { // the watcher may have become ready just before
        later.execute(() -> resume(watch));
      }
    }
    return false;
  }

  private void fallBehind(Subscription watch) {
    synced.remove(watch);
    watch.state(Subscription.State.BEHIND);
  }

  /** Reports the progress of each watch, as soon as its watcher has received everything before. */
  void requestProgress(List<Subscription> watches) {
    watches.forEach(watch -> watch.progressRequested(true));
    dispatch();
    watches.forEach(watch -> step(watch, this::reportRequestedProgress));
  }

  private void reportRequestedProgress(Subscription watch) {
    if (watch.isProgressRequested() && isUpToDate(watch)) {
      watch.progressRequested(false);
      var _ = deliver(watch, new WatchSignal.Progress(dispatched));
    }
  }

  /**
   * Returns whether the watch has received everything. A watch that begins in the future waits
   * until then: its watcher knows that revision already, as after the restart of a node that now
   * reads its log. An earlier one would take the watcher back.
   */
  private boolean isUpToDate(Subscription watch) {
    return watch.state() == Subscription.State.SYNCED && watch.nextRevision() <= dispatched + 1;
  }

  /** Resumes a watch whose watcher has become ready, and waits for the end of the turn. */
  void ready(Subscription watch) {
    if (watch.state() != Subscription.State.ENDED && watch.joinTurn()) {
      deliveredInTurn.add(watch);
    }
    resume(watch);
  }

  /** Reports to a watch that is behind as much as its watcher can take, in its client's turn. */
  void resume(Subscription watch) {
    if (isTurnScheduled && watch.state() == Subscription.State.BEHIND && !hasCaughtUp(watch)) {
      awaitTurn(watch);
    } else {
      step(watch, this::catchUp);
    }
  }

  private boolean hasCaughtUp(Subscription watch) {
    return watch.initial() == null && watch.nextRevision() > dispatched;
  }

  private void awaitTurn(Subscription watch) {
    if (awaitingTurn.add(watch)) { // once only, though reads and the watcher resume the watch, too
      turns.add(watch.client, watch, RESUME_COST);
    }
  }

  /** Counts work. However many watches are behind, they have one task in the thread's queue. */
  private void spend(long cost) {
    spent += cost;
    if (spent >= TURN_COST && !isTurnScheduled) {
      isTurnScheduled = true;
      later.execute(this::takeTurns);
    }
  }

  private void takeTurns() {
    spent = 0;
    isTurnScheduled = false;
    while (!isTurnScheduled && !turns.isEmpty()) {
      Subscription watch = turns.next();
      awaitingTurn.remove(watch);
      long before = spent;
      runTurn(watch);
      turns.charge(watch.client, spent - before);
      spend(RESUME_COST);
    }
  }

  private void runTurn(Subscription watch) {
    step(watch, this::catchUp);
    endTurn();
  }

  private CatchUp sourceOf(Subscription watch) {
    return watch.catchUp(
        () ->
            new CatchUp(
                stateMachine, watch, reads.new Buffer(watch.client, timer, () -> takeRead(watch))));
  }

  /** A read has waited for its turn already, and its result might not be kept until another one. */
  private void takeRead(Subscription watch) {
    if (spent < READ_COST_MAX) {
      runTurn(watch);
    } else {
      awaitTurn(watch);
    }
  }

  private void catchUp(Subscription watch) {
    if (watch.state() != Subscription.State.BEHIND
        || (!watch.permit.isCurrent() && !isAllowed(watch))) {
      return;
    }
    for (long before = spent; spent - before < TURN_COST; ) {
      if (hasCaughtUp(watch)) {
        synced.add(watch);
        watch.state(Subscription.State.SYNCED);
        reportRequestedProgress(watch);
        return;
      }
      if (isCompacted(watch)) {
        endCompacted(watch);
        return;
      }
      ChangeFilter.Step step = sourceOf(watch).next(dispatched);
      if (step == null) {
        return;
      }
      spend(take(watch, step));
      if (watch.state() == Subscription.State.ENDED) {
        return;
      }
    }
    awaitTurn(watch);
  }

  /** Passes a step to the watcher, and returns its cost. */
  private int take(Subscription watch, ChangeFilter.Step step) {
    WatchSignal signal = step.signal();
    Changes unfinished = watch.unfinished();
    long reached =
        signal instanceof WatchSignal.Changed part ? part.of().revision() : step.next().revision();
    if (unfinished != null && unfinished.revision() < reached) {
      var _ = deliver(watch, new WatchSignal.Changed(unfinished, List.of()));
    }
    watch.advance(step.next().revision(), step.next().offset());
    if (signal instanceof WatchSignal.Ended why) {
      end(watch, why);
    } else if (signal instanceof WatchSignal.Initial part && deliver(watch, part)) {
      watch.initial(Objects.requireNonNull(watch.initial()).after(part));
      return TURN_COST;
    } else if (signal instanceof WatchSignal.Changed part && deliver(watch, part)) {
      observer.delivered(part.shown().size());
      return part.shown().size() * EVENT_COST + step.skipped();
    }
    return EVENT_COST + step.skipped();
  }

  /**
   * Returns whether a watch that is behind must end. It may finish a revision that it has begun.
   */
  private boolean isCompacted(Subscription watch) {
    long needed = watch.nextRevision() + (watch.unfinished() == null ? 0 : 1);
    ChangeHistory history = stateMachine.history();
    if (watch.initial() != null || needed > stateMachine.watchFloor()) {
      return false;
    }
    boolean hasGrace = keptAfter < needed && needed < stateMachine.compacted();
    return !hasGrace || (needed <= history.floor() && history.cached(needed) == null);
  }

  /**
   * Checks all watches: reports progress, and ends the watches that cannot continue.
   *
   * @param unavailableReason why this node serves nobody now; null while it serves
   */
  void tick(@Nullable Refusal unavailableReason) {
    if (unavailableReason != null) {
      endAll(new WatchSignal.Refused(unavailableReason));
      return;
    }
    dispatch();
    if (!all.isEmpty()) { // so a watch that is behind has a whole tick to get past a compaction
      keptAfter = dispatchedAtTick;
      dispatchedAtTick = dispatched;
    }
    long now = nanoTime.getAsLong();
    for (Subscription watch : List.copyOf(all)) {
      step(watch, one -> tick(one, now));
    }
  }

  private void tick(Subscription watch, long now) {
    if (watch.state() == Subscription.State.ENDED || !isAllowed(watch)) {
      return;
    }
    reportRequestedProgress(watch);
    if (watch.state() == Subscription.State.SYNCED) {
      if (!isCutOff && watch.isQuiet(now) && watch.isReady() && isUpToDate(watch)) {
        var _ = deliver(watch, new WatchSignal.Progress(dispatched));
      }
    } else if (isCompacted(watch)) {
      endCompacted(watch); // even if the watcher never becomes ready again
    }
  }

  /**
   * Authorizes the caller by what this node has applied now, and returns whether the watch may
   * continue.
   */
  private boolean isAllowed(Subscription watch) {
    switch (watch.permit.authorize(watch.query.range())) {
      case WatchPermit.Verdict.Denied(var why) -> end(watch, new WatchSignal.Denied(why));
      case WatchPermit.Verdict.Expired _ -> end(watch, new WatchSignal.TokenExpired());
      case WatchPermit.Verdict.Refused(var why) -> end(watch, new WatchSignal.Refused(why));
      case WatchPermit.Verdict.Visible(List<KeyRange> ranges) -> {
        synced.setRanges(watch, ranges);
        return true;
      }
    }
    return false;
  }

  private void endCompacted(Subscription watch) {
    end(watch, new WatchSignal.Compacted(watch.nextRevision(), stateMachine.watchFloor() + 1));
  }

  /** Ends a watch, even one that has not begun, and tells the watcher why. */
  void end(Subscription watch, WatchSignal.Ended why) {
    if (remove(watch)) {
      observer.ended(why);
      try {
        watch.deliver(why, nanoTime.getAsLong());
      } catch (RuntimeException error) {
        observer.failed(error);
      }
    }
  }

  void endAll(WatchSignal.Ended why) {
    batcher.deliverAll();
    List.copyOf(all).forEach(watch -> end(watch, why));
  }

  /** Ends a turn: the watchers may send what they have collected. */
  void endTurn() {
    for (Subscription watch : deliveredInTurn) {
      step(watch, Subscription::endTurn);
    }
    deliveredInTurn.clear();
  }

  /** Ends all watches after an error in the loop itself, because each may have missed changes. */
  void fail(RuntimeException error) {
    observer.failed(error);
    endAll(new WatchSignal.Failed());
  }

  /** Ends a watch at the request of its watcher. */
  void cancel(Subscription watch) {
    if (remove(watch)) {
      observer.ended("cancelled");
    }
  }

  /** Removes a watch, and returns whether it had not ended before. */
  private boolean remove(Subscription watch) {
    if (watch.state() == Subscription.State.ENDED) {
      return false;
    }
    if (watch.state() == Subscription.State.SYNCED) {
      synced.remove(watch);
    }
    watch.state(Subscription.State.ENDED);
    if (all.remove(watch)) {
      limit.remove(watch.client, watch.query.range());
    }
    count = all.size();
    return true;
  }

  /** Delivers a signal, and returns whether its watch goes on. */
  private boolean deliver(Subscription watch, WatchSignal signal) {
    if (watch.joinTurn()) {
      deliveredInTurn.add(watch);
    }
    watch.deliver(signal, nanoTime.getAsLong());
    return watch.state() != Subscription.State.ENDED;
  }
}
