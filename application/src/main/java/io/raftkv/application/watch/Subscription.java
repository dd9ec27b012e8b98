package io.raftkv.application.watch;

import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.fairness.ClientId;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state of one watch in the {@link WatchLoop}. Only the loop's thread may call its methods. */
final class Subscription {
  final WatchQuery query;
  final WatchPermit permit;
  final ClientId client;
  private final Watcher watcher;
  private final boolean wantsAllKinds;
  private List<KeyRange> ranges = List.of();
  private List<WatchSignal.Changed> due = List.of();
  private State state = State.OPENING;
  private long nextRevision; // the first revision that has not been reported
  private int offset; // the number of its changes that are passed
  private @Nullable Changes unfinished; // that revision, if the watcher has a part of it
  private @Nullable CatchUp catchUp;
  private long openedAt = -1; // the store's revision when a watch from now on was opened
  private long lastDeliveredNanos;
  private @Nullable InitialKeys initial;
  private boolean progressRequested;
  private boolean inTurn;

  /** The phase of a watch. */
  enum State {
    /** The watch has not begun yet. */
    OPENING,
    /** The watch reports the initial keys, or changes from history. */
    BEHIND,
    /** The watch reports changes as they come. */
    SYNCED,
    /** The watch has ended, and reports nothing more. */
    ENDED
  }

  Subscription(WatchQuery query, WatchPermit permit, Watcher watcher) {
    this.query = query;
    this.permit = permit;
    this.client = permit.client();
    this.watcher = watcher;
    this.wantsAllKinds = Stream.of(KeyChange.Kind.values()).allMatch(query::wants);
  }

  State state() {
    return state;
  }

  void state(State now) {
    state = now;
    if (catchUp != null) {
      catchUp.close();
      catchUp = null;
    }
  }

  /** Returns the source of the watch's steps, which lasts until its state changes. */
  CatchUp catchUp(Supplier<CatchUp> create) {
    if (catchUp == null) {
      catchUp = create.get();
    }
    return catchUp;
  }

  List<KeyRange> ranges() {
    return ranges;
  }

  void ranges(List<KeyRange> visible) {
    ranges = List.copyOf(visible);
  }

  long nextRevision() {
    return nextRevision;
  }

  ChangeFilter.Position position() {
    return new ChangeFilter.Position(nextRevision, offset);
  }

  /**
   * Sets the position of the watch, unless it is further already: the first {@code passed} changes
   * of the revision are done.
   */
  void advance(long revision, int passed) {
    if (revision > nextRevision || (revision == nextRevision && passed > offset)) {
      nextRevision = revision;
      offset = passed;
    }
  }

  /** Returns the revision of which the watcher expects another part; null if there is none. */
  @Nullable Changes unfinished() {
    return unfinished;
  }

  /** Notes the revision after which a watch from now on begins, before its first step. */
  void openedAt(long revision) {
    openedAt = revision;
  }

  /**
   * Chooses the first revision that the watch reports.
   *
   * @param present the store's revision
   * @param floor the last revision that history lacks
   */
  void begin(long present, long floor) {
    long seen = openedAt < 0 || query.initial() ? present : Math.max(openedAt, floor);
    nextRevision = query.startRevision() == 0 ? seen + 1 : query.startRevision();
    offset = query.startRevision() == 0 ? 0 : query.delivered();
  }

  @Nullable InitialKeys initial() {
    return initial;
  }

  void initial(@Nullable InitialKeys keys) {
    initial = keys;
  }

  /** Notes whether the watcher waits for a report of its progress. */
  void progressRequested(boolean asked) {
    progressRequested = asked;
  }

  boolean isProgressRequested() {
    return progressRequested;
  }

  boolean isReady() {
    return watcher.isReady();
  }

  /** Returns whether the progress interval has passed since the last signal. */
  boolean isQuiet(long nanos) {
    return nanos - lastDeliveredNanos >= query.progressInterval().toNanos();
  }

  boolean hasDue() {
    return !due.isEmpty();
  }

  void addDue(WatchSignal.Changed signal) {
    if (due.isEmpty()) {
      due = new ArrayList<>();
    }
    due.add(signal);
  }

  /** Removes and returns the changes that were collected for this watch. */
  List<WatchSignal.Changed> takeDue() {
    List<WatchSignal.Changed> taken = due;
    due = List.of();
    return taken;
  }

  void deliver(WatchSignal signal, long nanos) {
    lastDeliveredNanos = nanos;
    unfinished = signal instanceof WatchSignal.Changed part && part.hasMore() ? part.of() : null;
    watcher.next(signal);
  }

  /** Notes that the watcher gets signals in this turn, and returns whether it is the first time. */
  boolean joinTurn() {
    boolean joins = !inTurn;
    inTurn = true;
    return joins;
  }

  /** Notifies the watcher that it gets no more signals in this turn. */
  void endTurn() {
    if (inTurn) {
      inTurn = false;
      watcher.pause();
    }
  }

  /** Returns whether to report a change, given that the watcher may see the key. */
  boolean wants(Changes changes, KeyChange change, int position) {
    return changes.revision() >= nextRevision
        && (wantsAllKinds || query.wants(change.kind()))
        && (changes.revision() > nextRevision || position >= offset);
  }
}
