package io.raftkv.application.shard;

import io.raftkv.application.api.Watch;
import io.raftkv.application.api.WatchQuery;
import io.raftkv.application.api.WatchSignal;
import io.raftkv.application.api.Watcher;
import io.raftkv.application.group.Group;
import io.raftkv.application.visit.WatchVisit;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Move;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.state.Changes;
import io.raftkv.domain.state.KeyChange;
import io.raftkv.domain.state.MoveJournal;
import io.raftkv.domain.state.Territory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The part of a watch that one group serves, while its keys stay there. Once some of them have
 * left, and the group has told all changes from before, the watch follows these keys.
 */
final class WatchedStay implements Watcher, WatchPermit {
  private static final Duration PAUSE = Duration.ofMillis(5);

  /** The longest time in which no group serves the keys of a watch that goes on. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final ShardedWatch whole;
  private final WatchPermit permit;
  private final boolean isFirst;
  private final long endNanos = System.nanoTime() + PATIENCE.toNanos();
  private KeyRanges here;
  private final KeyRange range;
  private @Nullable Watch watch;
  private @Nullable MoveJournal journal;
  private long place; // in the journal: departures up to here have been followed
  private boolean isNarrower; // than when the caller was judged
  private final long startRevision;

  WatchedStay(ShardedWatch whole, KeyRange range, boolean isFirst) {
    this(whole, range, isFirst, whole.query.startRevision());
  }

  /**
   * Creates a part that has not begun.
   *
   * @param isFirst whether the watch begins with it
   * @param startRevision the first revision to report; 0 for the next one
   */
  WatchedStay(ShardedWatch whole, KeyRange range, boolean isFirst, long startRevision) {
    this.startRevision = startRevision;
    this.whole = whole;
    this.permit = whole.permit.another();
    this.range = range;
    this.here = KeyRanges.of(List.of(range));
    this.isFirst = isFirst;
  }

  /** Begins at the group that serves the keys, as soon as there is one. */
  void begin() {
    if (whole.hasEnded()) {
      return;
    }
    List<Part> parts = Part.of(List.of(range), whole.groups.map());
    if (parts.size() > 1) {
      whole.beginApart(parts, startRevision);
      return;
    }
    DistantPlace elsewhere = null;
    for (Place place : Part.places(parts.getFirst().shard(), whole.groups)) {
      switch (place) {
        case DistantPlace distant -> elsewhere = distant;
        case LocalPlace(var _, long _, Group group) -> {
          Territory territory = group.stateMachine().territory();
          long now = territory.journal().position(); // read first: the keys may leave any moment
          if (territory.holds(List.of(range))) {
            begin(group, territory.journal(), now);
            return;
          }
        }
      }
    }
    if (elsewhere == null) {
      later(this::begin);
    } else {
      begin(elsewhere, startRevision, null);
    }
  }

  /** Lets another node watch the keys, wherever they go from there. */
  private void begin(DistantPlace place, long from, @Nullable Move arrival) {
    whole.add(this);
    DistantWatch distant =
        new DistantWatch(this, whole.watching, place, new WatchVisit.Watch(query(from), arrival));
    watch = distant;
    distant.open();
  }

  /** Goes on after this revision, since the node that watched the keys is gone. */
  void resume(long revision) {
    whole.remove(this);
    new WatchedStay(whole, range, false, revision + 1).begin();
  }

  /** Ends the whole watch, because this part of it cannot go on. */
  void end(WatchSignal.Ended why) {
    whole.end(why);
  }

  private void begin(Group group, MoveJournal moves, long now) {
    long from = startRevision;
    long since = moves.since(range);
    if (from > 0 && from <= since) {
      whole.end(new WatchSignal.Compacted(from, since + 1));
    } else {
      open(group, now, from);
    }
  }

  /** Goes on at the group to which the keys have moved, as soon as this node knows that. */
  void follow(Move move) {
    if (whole.hasEnded()) {
      return;
    }
    Shard shard = whole.groups.map().find(move.shard());
    Place target =
        Part.place(shard == null ? 0 : move.back() ? shard.partner() : shard.id(), whole.groups);
    switch (target) {
      case DistantPlace distant -> begin(distant, 0, move);
      case LocalPlace(var _, long _, Group group) -> {
        MoveJournal.Entry arrival = group.stateMachine().territory().journal().arrival(move, range);
        if (arrival != null) {
          open(group, arrival.position(), arrival.revision() + 1);
        } else {
          later(() -> follow(move));
        }
      }
    }
  }

  private void later(Runnable again) {
    if (System.nanoTime() - endNanos > 0) {
      whole.end(new WatchSignal.Compacted(0, 0)); // this node has lost their track
    } else {
      var _ = whole.watching.schedule(again, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void open(Group group, long position, long from) {
    journal = group.stateMachine().territory().journal();
    place = position;
    whole.add(this);
    watch = group.watches().open(query(from), this, this);
  }

  private WatchQuery query(long from) {
    WatchQuery query = whole.query;
    return new WatchQuery(
        range,
        query.kinds(),
        from,
        isFirst ? query.told() : 0,
        isFirst && query.initial(),
        query.progressInterval());
  }

  void cancel() {
    if (watch != null) {
      watch.cancel();
    }
  }

  void ready() {
    if (watch != null) {
      watch.ready();
    }
  }

  void askProgress() {
    if (watch != null) {
      watch.askProgress();
    }
  }

  @Override
  public boolean isCurrent() {
    return !isNarrower && permit.isCurrent();
  }

  /** Called whenever keys have come or gone, too. */
  @Override
  public Verdict judge(KeyRange asked) {
    isNarrower = false;
    if (departure() != null) {
      askProgress();
    }
    Verdict verdict = permit.judge(asked);
    return verdict instanceof Verdict.Visible(List<KeyRange> ranges)
        ? new Verdict.Visible(
            ranges.stream().flatMap(visible -> here.intersect(visible).stream()).toList())
        : verdict;
  }

  /** Returns the next departure of keys that is to be followed; null if there is none. */
  private MoveJournal.@Nullable Entry departure() {
    MoveJournal moves = journal;
    if (moves == null || moves.position() == place) {
      return null; // as for nearly every change
    }
    long now = moves.position();
    MoveJournal.Entry next = moves.departure(place, range);
    place = next == null ? now : place;
    return next;
  }

  @Override
  public boolean isReady() {
    return whole.isReady();
  }

  @Override
  public void pause() {
    whole.pause();
  }

  @Override
  public void next(WatchSignal signal) {
    if (whole.hasEnded() || here.isEmpty()) {
      return;
    }
    switch (signal) {
      case WatchSignal.Opened(long revision) -> {
        if (isFirst) {
          whole.opened(revision);
        }
      }
      case WatchSignal.Changed(Changes of, List<KeyChange> shown) -> {
        if (departure() == null) {
          whole.tell(signal);
          return;
        }
        List<KeyChange> own = ofThisStay(of, shown);
        if (!own.isEmpty()) {
          whole.tell(new WatchSignal.Changed(of, own));
        }
      }
      case WatchSignal.Progress(long revision) -> {
        followDeparted(revision);
        whole.tell(signal);
      }
      case WatchSignal.Initial _ -> whole.tell(signal);
      case WatchSignal.Ended why -> whole.end(why);
    }
  }

  /** Leaves out the changes of keys that have left, and have come back since. */
  private List<KeyChange> ofThisStay(Changes of, List<KeyChange> shown) {
    return shown.stream().filter(change -> isOfThisStay(change.key(), of.revision())).toList();
  }

  private boolean isOfThisStay(Key key, long revision) {
    MoveJournal.Entry left = journal == null ? null : journal.departure(place, KeyRange.of(key));
    return left == null || revision <= left.revision();
  }

  /** Follows the keys that have left, if their group has told everything up to the revision. */
  private void followDeparted(long told) {
    MoveJournal.Entry left = departure();
    while (left != null && left.revision() <= told) {
      List<KeyRange> gone = here.intersect(left.range());
      here = here.without(left.range());
      place = left.position();
      isNarrower = true;
      for (KeyRange part : gone) {
        whole.follow(part, left.move());
      }
      left = departure();
    }
    if (here.isEmpty()) {
      whole.remove(this);
      cancel();
    } else if (left != null) {
      whole.watching.execute(this::askProgress);
    }
  }
}
