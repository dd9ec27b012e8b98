package io.raftkv.application.store;

import io.raftkv.application.clock.StoreTime;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.domain.access.Actor;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.Credential;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.history.ChangeHistory;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.history.EarlyEnd;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the compaction of history that is older than its retention, or that a full history has
 * dropped. Only the leader proposes, and the command goes through the log, so the history of all
 * replicas begins at the same revision. One thread calls the methods at regular intervals; they may
 * wait for the disk.
 */
public final class HistoryCompactor {
  public static final Duration PERIOD = Duration.ofSeconds(1);

  /** History may outlast its retention by a tenth, up to this time. That saves entries. */
  private static final long SLACK_MILLIS_MAX = Duration.ofHours(1).toMillis();

  private static final int SLACK_SHARE = 10;

  /**
   * The sender of compactions, which need one in every version. It is no user, so a command is
   * denied if the auth state changes before it is applied. The next call then proposes another one.
   */
  private static final Actor NODE = new Actor(new UUID(0, 0), new Credential.Certificate());

  private final StateMachine state;
  private final GroupCommit groupCommit;
  private final StoreTime clock;
  private final BooleanSupplier leads;
  private CompletableFuture<?> underWay = CompletableFuture.completedFuture(null);
  private ChangeHistory counted;
  private long evicted;

  /**
   * The ages of revisions that this replica never had, as after a snapshot without history. Other
   * replicas may have those revisions.
   */
  private final Deque<Mark> marks = new ArrayDeque<>();

  private long markedRevision;

  // The history and its evictions at the last call of compact.
  private @Nullable ChangeHistory seen;
  private long seenEvicted;

  /** The floor of the history after its last eviction under this node's leadership. */
  private long evictedFloor;

  /** The revision that was the newest at a time. */
  private record Mark(long millis, long revision) {}

  /**
   * Revisions that were dropped early, because the history had reached a limit of its size.
   *
   * @param age the age of the last of them
   */
  public record Eviction(long revisions, Duration age, boolean byCount) {}

  /**
   * Creates a compactor that compares the times in the history with the clock.
   *
   * @param leads whether this node leads or stands alone; must not block
   */
  public HistoryCompactor(
      StateMachine state, GroupCommit groupCommit, InstantSource clock, BooleanSupplier leads) {
    this.state = state;
    this.groupCommit = groupCommit;
    this.clock = StoreTime.of(clock);
    this.leads = leads;
    this.counted = state.history();
  }

  /**
   * Proposes a compaction if one is due, and no earlier one is in progress. The revision that was
   * the newest {@code retention} ago stays readable.
   *
   * @return completes when the proposal has its outcome, or at once if there is none
   */
  public CompletableFuture<?> compact(Duration retention) {
    long published = state.view().revision();
    long now = clock.millis();
    long horizon = clock.horizon(retention);
    long slack = Math.min(retention.toMillis() / SLACK_SHARE, SLACK_MILLIS_MAX);
    long marked = updateMarks(new Mark(now, published), slack, horizon);
    noteEvictions();
    state.history().dropBefore(compactedBefore(horizon));
    if (underWay.isDone() && decides()) {
      ChangeHistory history = state.history();
      long due =
          revisionAt(horizon - slack) > Math.max(history.floor() + 1, state.compacted())
              ? revisionAt(horizon)
              : Math.min(marked, history.floor());
      due = Math.max(due, evictedFloor);
      if (due > Math.max(0, state.compacted())) {
        underWay = groupCommit.submit(compaction(due));
        return underWay;
      }
    }
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Drops the history that is both compacted and older than a time, on this replica. Any thread may
   * call this.
   */
  public void dropCompacted(long horizonMillis, EarlyEnd why) {
    state.history().dropBefore(compactedBefore(horizonMillis), why);
  }

  private long compactedBefore(long horizonMillis) {
    long compacted = state.compacted();
    return state.history().readFloor() < compacted
        ? Math.min(compacted, revisionAt(horizonMillis))
        : 0;
  }

  private long revisionAt(long millis) {
    try {
      return Math.min(state.view().revision(), state.past().revisionAt(millis));
    } catch (DamagedHistoryException e) {
      return e.firstRevision() - 1;
    }
  }

  private boolean decides() {
    return leads.getAsBoolean() && state.role().compacts();
  }

  private Command compaction(long revision) {
    Command own = state.role().ownCompaction(revision);
    return own != null
        ? own
        : new Command.Authenticated(
            new AuthContext(NODE, state.authState().revision()), new Command.Compact(revision));
  }

  /** Ignores what a start has left out: the limits of a new replica of a shard are provisional. */
  private void noteEvictions() {
    ChangeHistory history = state.history();
    long now = history.evicted();
    if (history.equals(seen) && now > seenEvicted && decides()) {
      evictedFloor = history.floor();
    }
    seen = history;
    seenEvicted = now;
  }

  /** Adds the mark if one is due, and returns the revision of the last mark before the horizon. */
  private long updateMarks(Mark now, long slack, long horizon) {
    Mark last = marks.peekLast();
    if (last == null || now.millis() - last.millis() >= slack) {
      marks.add(now);
    }
    while (!marks.isEmpty() && marks.element().millis() <= horizon) {
      markedRevision = marks.remove().revision();
    }
    return markedRevision;
  }

  /** Returns what this replica has dropped early since the last call, or null if nothing. */
  public @Nullable Eviction pollEviction() {
    ChangeHistory history = state.history();
    long before = history.equals(counted) ? evicted : 0; // a snapshot brings another history
    counted = history;
    evicted = history.evicted();
    if (evicted == before) {
      return null;
    }
    long age = Math.max(0, clock.millis() - history.evictedAtMillis());
    return new Eviction(evicted - before, Duration.ofMillis(age), history.evictedByCount());
  }
}
