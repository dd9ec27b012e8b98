package io.raftkv.application.watch;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.watch.ChangeFilter.Position;
import io.raftkv.application.watch.ChangeFilter.Step;
import io.raftkv.domain.history.ChangeHistory;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.state.StateMachine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The source of the steps of one watch while it is behind: the heap, or else the blocks of the
 * history. Only the thread of the {@link WatchLoop} uses it, and never waits for the disk.
 */
final class CatchUp {
  /** The excess of skipped changes at which a watch leaves the heap to a shared read. */
  private static final int SKIPPED_MAX = 1024;

  /** The skipped changes that cost as much as a shown one. */
  private static final int SKIPPED_PER_EVENT = 16;

  private final StateMachine stateMachine;
  private final Subscription watch;
  private final WatchReads.Buffer ahead;
  private ChangeHistory history;
  private ChangeFilter filter;
  private int skipped; // in the heap, beyond what the shown changes are worth
  private long sharesUpTo; // the newest revision at the time when it had skipped too many

  CatchUp(StateMachine stateMachine, Subscription watch, WatchReads.Buffer ahead) {
    this.stateMachine = stateMachine;
    this.watch = watch;
    this.ahead = ahead;
    this.history = stateMachine.history();
    this.filter = new ChangeFilter(watch.query, watch.ranges());
  }

  /**
   * Returns a step that the watcher can take now, which may end the watch. Returns null if the
   * watch must wait until a read or its watcher resumes it.
   */
  @Nullable Step next(long upTo) {
    Step step = nextStep(upTo);
    return step != null && step.signal() instanceof WatchSignal.Changed part && isOldest(part)
        ? new Step(withoutReplaced(part), step.next(), step.bytes(), step.skipped())
        : step;
  }

  /** Returns whether the watch begins with changes whose earlier state nobody may read any more. */
  private boolean isOldest(WatchSignal.Changed part) {
    long revision = part.of().revision();
    return revision == history.readFloor()
        && revision > history.floor()
        && revision == watch.query.startRevision();
  }

  private static WatchSignal.Changed withoutReplaced(WatchSignal.Changed part) {
    List<KeyChange> bare =
        part.shown().stream()
            .map(one -> new KeyChange(one.kind(), one.key(), one.now(), one.conditional(), null))
            .toList();
    return new WatchSignal.Changed(part.of(), bare, part.positions(), part.hasMore());
  }

  private @Nullable Step nextStep(long upTo) {
    if (!history.equals(stateMachine.history()) || !filter.ranges().equals(watch.ranges())) {
      history = stateMachine.history();
      filter = new ChangeFilter(watch.query, watch.ranges());
      ahead.clear();
    }
    Step step = ahead.peek();
    if (step != null) {
      readAhead(upTo);
      if (!canTake(step)) {
        return null;
      }
      ahead.remove();
      return step;
    }
    if (ahead.isReading()) {
      return null;
    }
    if (ahead.hasEnded() && sharesUpTo > 0) {
      sharesUpTo = 0; // the heap may still have what a compaction has just dropped
      ahead.clear();
    }
    if (ahead.hasEnded()) {
      return stay(end(ahead.failure()));
    }
    InitialKeys initial = watch.initial();
    return initial == null ? nextChanges(upTo) : nextKeys(initial);
  }

  private boolean canTake(Step step) {
    return step.signal() == null || watch.isReady();
  }

  private Step stay(WatchSignal signal) {
    return new Step(signal, watch.position(), 0);
  }

  private WatchSignal.Ended end(@Nullable Throwable failure) {
    return switch (failure) {
      case null ->
          new WatchSignal.Compacted(
              watch.initial() == null ? watch.nextRevision() : 0, stateMachine.watchFloor() + 1);
      case DamagedHistoryException e when e.isPassing() ->
          new WatchSignal.Refused(Refusal.OVERLOADED);
      case DamagedHistoryException e ->
          new WatchSignal.Damaged(e.firstRevision(), e.lastRevision());
      default -> throw new IllegalStateException("the history could not be read", failure);
    };
  }

  private @Nullable Step nextChanges(long upTo) {
    Position at = watch.position();
    Changes changes = history.cached(at.revision());
    if (changes != null && !sharesRead(at)) {
      Step step = filter.step(changes, at.offset());
      if (!canTake(step)) {
        return null;
      }
      countSkipped(step, upTo);

      return step;
    }
    long afterBump = history.afterBump(at.revision());
    if (afterBump > at.revision()) {
      return new Step(null, new Position(afterBump, 0), 0);
    }
    if (at.revision() <= history.floor()) {
      return stay(end(null));
    }
    if (watch.isReady()) {
      read(at, upTo);
    }
    return null;
  }

  /** Shared reads end at a fixed revision, since they would never catch up with steady writes. */
  private void countSkipped(Step step, long upTo) {
    int shown = step.signal() instanceof WatchSignal.Changed part ? part.shown().size() : 0;
    skipped = Math.max(0, skipped + step.skipped() - shown * SKIPPED_PER_EVENT);
    if (skipped >= SKIPPED_MAX) {
      skipped = 0;
      sharesUpTo = upTo;
    }
  }

  /** Returns whether the watch shows so little that a read for many watches is cheaper. */
  private boolean sharesRead(Position at) {
    return at.revision() <= sharesUpTo && ahead.hasCompany() && at.revision() > history.floor();
  }

  private void readAhead(long upTo) {
    Step last = watch.initial() == null ? ahead.lastIfLow() : null;
    if (last != null && last.next().revision() <= Math.min(upTo, history.cachedAfter())) {
      read(last.next(), upTo);
    }
  }

  private void read(Position from, long upTo) {
    ahead.read(
        new BlockScan.Request(watch.client, stateMachine.past().reader(), filter, from, upTo));
  }

  private @Nullable Step nextKeys(InitialKeys initial) {
    if (!watch.isReady()) {
      return null;
    }
    List<KeyRange> ranges = filter.ranges();
    WatchSignal.Initial part = initial.read(ranges);
    if (part != null) {
      return stay(part);
    }
    if (initial.revision() < stateMachine.compacted()) {
      return stay(end(null));
    }
    PastKeys past = stateMachine.past();
    Position at = watch.position();
    ahead.read(
        bytes -> {
          WatchSignal.Initial old = initial.read(past, ranges, bytes);
          return old == null ? List.of() : List.of(new Step(old, at, heapBytes(old)));
        });
    return null;
  }

  private static long heapBytes(WatchSignal.Initial part) {
    return part.entries().stream()
        .mapToLong(
            one ->
                ChangeFilter.CHANGE_BYTES
                    + one.key().size()
                    + ChangeFilter.heapBytes(one.versioned()))
        .sum();
  }

  void close() {
    ahead.close();
  }
}
