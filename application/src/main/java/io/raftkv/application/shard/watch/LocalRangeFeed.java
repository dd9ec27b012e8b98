package io.raftkv.application.shard.watch;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.rpc.FeedResponse.FeedEvent;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.ownership.TransferJournal;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RangeFeed} from a replica of this node. It reports transfers of keys in order with the
 * changes.
 */
final class LocalRangeFeed implements RangeFeed, Watcher, WatchPermit {
  /** The time without a leader after which another replica of a shard may know more. */
  private static final Duration CUT_OFF = Duration.ofSeconds(5);

  private final LocalShard place;
  private final StateMachine state;
  private final Executor watching;
  private final WatchQuery query;
  private final boolean needsAll;
  private final WatchPermit permit;
  private final Reader reader;
  private TransferJournal journal;
  private @Nullable Watch watch;
  private KeyRanges held = KeyRanges.NONE;
  private boolean holdsAll;
  private long passed = Long.MAX_VALUE; // the transfers up to this revision have been reported
  private long request;
  private long directoryRevision;
  private long ledNanos; // when the replica last had a leader
  private boolean ended;

  /**
   * Creates a feed that has not begun.
   *
   * @param needsAll as in {@link FeedRequest.Open}
   */
  LocalRangeFeed(
      LocalShard place,
      Executor watching,
      WatchQuery query,
      boolean needsAll,
      WatchPermit permit,
      Reader reader) {
    this.place = place;
    this.ledNanos = place.groups().nanoTime();
    this.state = place.group().stateMachine();
    this.journal = state.ownership().journal();
    this.watching = watching;
    this.query = query;
    this.needsAll = needsAll;
    this.permit = permit;
    this.reader = reader;
  }

  /**
   * Begins the feed. A replica that is behind the start does not know yet which keys it had then.
   */
  void open() {
    Runnable begin = () -> watch = place.group().watches().open(query, this, this);
    if (query.startRevision() - 1 <= state.view().revision() || (needsAll && place.id() == 0)) {
      begin.run();
    } else {
      whenCaughtUp(begin);
    }
  }

  private void whenCaughtUp(Runnable step) {
    var _ =
        place
            .group()
            .readGate()
            .whenReadable(ReadConsistency.LINEARIZABLE)
            .whenCompleteAsync(
                (reached, fault) -> {
                  Refusal why = fault == null ? reached.refusal() : Refusal.NO_LEADER;
                  if (why != null) {
                    end(new WatchSignal.Refused(why));
                  } else if (!ended) {
                    step.run();
                  }
                },
                watching);
  }

  @Override
  public void next(WatchSignal signal) {
    if (ended) {
      return;
    }
    switch (signal) {
      case WatchSignal.Opened(long revision) -> begin(revision);
      case WatchSignal.Initial(long revision, List<KeyEntry> entries, boolean last) ->
          tell(
              holdsAll
                  ? signal
                  : new WatchSignal.Initial(revision, own(entries, KeyEntry::key), last));
      case WatchSignal.Changed(Changes of, List<KeyChange> shown) -> {
        pass(of.revision());
        List<KeyChange> own = holdsAll ? shown : own(shown, KeyChange::key);
        if (!own.isEmpty()) {
          tell(holdsAll ? signal : new WatchSignal.Changed(of, own));
        }
      }
      case WatchSignal.Progress(long revision) -> {
        pass(revision);
        note(new FeedEvent.Progress(revision, request));
      }
      case WatchSignal.Compacted compacted -> endCompacted(compacted.resumeRevision());
      case WatchSignal.Ended why -> end(why);
    }
  }

  /** Leaves out the copies of keys that another group serves. */
  private <T> List<T> own(List<T> all, Function<T, Key> key) {
    return all.stream().filter(one -> held.contains(key.apply(one))).toList();
  }

  private void begin(long revision) {
    passed = Math.min(revision, state.view().revision());
    ShardOwnership territory = state.ownership();
    journal = territory.journal();
    hold(journal.ownedAt(passed, territory.ownedRanges()));
    KeyRanges own = watched();
    boolean fits =
        holdsAll
            || (!needsAll
                && (!own.isEmpty()
                    || moves().stream().anyMatch(move -> move.revision() == revision + 1)));
    if (query.startRevision() > 0
        && (!fits || revision < journal.forgotten() || (passed < revision && !needsAll))) {
      endCompacted(query.startRevision());
    } else {
      note(new FeedEvent.Started(revision, own));
      lookForMoves();
    }
  }

  private void hold(KeyRanges keys) {
    held = keys;
    holdsAll = keys.covers(query.range());
  }

  private KeyRanges watched() {
    return KeyRanges.of(held.intersect(query.range()));
  }

  private List<TransferJournal.Entry> moves() {
    return journal.after(passed, query.range());
  }

  /** Reports the transfers up to the revision. */
  private void pass(long revision) {
    if (journal.forgotten() > passed) {
      endCompacted(passed + 1);
    }
    for (TransferJournal.Entry move : moves()) {
      if (move.revision() > revision) {
        passed = revision;
        return;
      }
      checkStart(move);
      hold(move.after(held));
      note(
          move.incoming()
              ? new FeedEvent.RangeAcquired(move.transfer(), move.revision())
              : new FeedEvent.RangeReleased(move.transfer(), move.revision(), watched().isEmpty()));
    }
    TransferJournal newest = state.ownership().journal();
    if (!newest.equals(journal)) { // a snapshot; the hub ends the watch if that skipped revisions
      journal = newest;
      pass(revision);
    }
    passed = revision;
  }

  /** Ends a watch that starts in the future, if its keys move before that. */
  private void checkStart(TransferJournal.Entry move) {
    if (move.revision() < query.startRevision()) {
      end(new WatchSignal.Refused(Refusal.MOVED));
    }
  }

  /** Makes the hub report its progress if keys have moved, since no change may follow. */
  private void lookForMoves() {
    List<TransferJournal.Entry> moves = state.ownership().journal().after(passed, query.range());
    if (!moves.isEmpty() && watch != null) {
      watch.askProgress();
      checkStart(moves.getFirst());
    }
  }

  private void tell(WatchSignal signal) {
    if (place.id() != 0 && state.authState().revision() > directoryRevision) {
      directoryRevision = state.authState().revision();
      note(new FeedEvent.AuthBarrier(directoryRevision));
    }
    note(new FeedEvent.Signal(signal));
  }

  private void note(FeedEvent note) {
    if (!ended) {
      reader.take(note);
    }
  }

  private void endCompacted(long resumeRevision) {
    ShardOwnership territory = state.ownership();
    long floor = Math.max(state.history().floor(), territory.journal().forgotten());
    List<TransferJournal.Entry> moves = territory.journal().after(floor, query.range());
    end(
        territory.ownedRanges().covers(query.range())
            ? new WatchSignal.Compacted(
                resumeRevision, (moves.isEmpty() ? floor : moves.getLast().revision()) + 1)
            : WatchSignal.Compacted.OVER_SHARDS);
  }

  private void end(WatchSignal.Ended why) {
    if (!ended) {
      cancel();
      reader.take(new FeedEvent.Signal(why));
    }
  }

  @Override
  public boolean isCurrent() {
    return permit.isCurrent();
  }

  /** Authorizes the caller. The hub also asks for that whenever keys have come or gone. */
  @Override
  public Verdict judge(KeyRange asked) {
    lookForMoves();
    if (place.id() != 0) {
      checkLeader();
    }
    return permit.judge(asked);
  }

  private void checkLeader() {
    if (ShardLocator.takesPart(place.group())
        && place.group().replication().router().unavailableReason() != Refusal.NO_LEADER) {
      ledNanos = place.groups().nanoTime();
    } else if (place.groups().nanoTime() - ledNanos > CUT_OFF.toNanos()) {
      end(new WatchSignal.Refused(Refusal.NO_LEADER));
    }
  }

  @Override
  public boolean isReady() {
    return !ended && reader.hasRoom();
  }

  @Override
  public void pause() {
    reader.pause();
  }

  @Override
  public void ready() {
    if (watch != null) {
      watch.ready();
    }
  }

  @Override
  public void askProgress(long number) {
    request = Math.max(request, number);
    if (watch != null) {
      watch.askProgress();
    }
  }

  /** Asks for progress on behalf of a node whose reads may have gone to a faster replica. */
  void askLatestProgress(long number) {
    whenCaughtUp(() -> askProgress(number));
  }

  @Override
  public void cancel() {
    ended = true;
    if (watch != null) {
      watch.cancel();
    }
  }
}
