package io.raftkv.application.shard.watch;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.fairness.ClientId;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.rpc.FeedResponse.FeedEvent;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.ownership.TransferJournal;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RangeFeed} from a replica of this node. It reports transfers of keys in order with the
 * changes.
 */
final class LocalRangeFeed implements RangeFeed, Watcher, WatchPermit {
  /** The time without a leader after which another replica of a shard may know more. */
  private static final Duration CUT_OFF = Duration.ofSeconds(5);

  private final LocalShard replica;
  private final StateMachine state;
  private final Executor watching;
  private final WatchQuery query;
  private final boolean needsAll;
  private final WatchPermit permit;
  private final Reader reader;
  private TransferJournal journal;
  private @Nullable Watch watch;
  private KeyRanges owned = KeyRanges.NONE;
  private boolean ownsAll;
  private long passed = Long.MAX_VALUE; // the transfers up to this revision have been reported
  private long request;
  private long authRevision;
  private long ledNanos; // when the replica last had a leader
  private boolean isWithinRevision;
  private boolean ended;

  /**
   * Creates a feed that has not begun.
   *
   * @param needsAll as in {@link FeedRequest.Open}
   */
  LocalRangeFeed(
      LocalShard replica,
      Executor watching,
      WatchQuery query,
      boolean needsAll,
      WatchPermit permit,
      Reader reader) {
    this.replica = replica;
    this.ledNanos = replica.groups().nanoTime();
    this.state = replica.group().stateMachine();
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
    Runnable begin = () -> watch = replica.group().watches().open(query, this, this);
    if (query.startRevision() - 1 <= state.view().revision() || (needsAll && replica.id() == 0)) {
      begin.run();
    } else {
      whenCaughtUp(begin);
    }
  }

  private void whenCaughtUp(Runnable step) {
    var _ =
        replica
            .group()
            .readGate()
            .whenReadable(ReadConsistency.LINEARIZABLE)
            .whenCompleteAsync(
                (reached, error) -> {
                  Refusal why = error == null ? reached.refusal() : Refusal.NO_LEADER;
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
          emitSignal(ownsAll ? signal : new WatchSignal.Initial(revision, own(entries), last));
      case WatchSignal.Changed changed -> {
        pass(changed.of().revision());
        WatchSignal.Changed own = ownsAll ? changed : changed.filter(owned::contains);
        if (!own.shown().isEmpty() || (isWithinRevision && !own.hasMore())) {
          isWithinRevision = own.hasMore();
          emitSignal(own);
        }
      }
      case WatchSignal.Progress(long revision) -> {
        pass(revision);
        emit(new FeedEvent.Progress(revision, request));
      }
      case WatchSignal.Compacted compacted -> endCompacted(compacted.resumeRevision());
      case WatchSignal.Ended why -> end(why);
    }
  }

  /** Leaves out the copies of keys that another group serves. */
  private List<KeyEntry> own(List<KeyEntry> all) {
    return all.stream().filter(one -> owned.contains(one.key())).toList();
  }

  private void begin(long revision) {
    passed = Math.min(revision, state.view().revision());
    ShardOwnership ownership = state.ownership();
    journal = ownership.journal();
    setOwned(journal.ownedAt(passed, ownership.ownedRanges()));
    KeyRanges own = watched();
    boolean fits =
        ownsAll
            || (!needsAll
                && (!own.isEmpty()
                    || transfers().stream().anyMatch(entry -> entry.revision() == revision + 1)));
    if (query.startRevision() > 0
        && (!fits || revision < journal.forgotten() || (passed < revision && !needsAll))) {
      endCompacted(query.startRevision());
    } else {
      emit(new FeedEvent.Started(revision, own));
      checkTransfers();
    }
  }

  private void setOwned(KeyRanges keys) {
    owned = keys;
    ownsAll = keys.covers(query.range());
  }

  private KeyRanges watched() {
    return KeyRanges.of(owned.intersect(query.range()));
  }

  private List<TransferJournal.Entry> transfers() {
    return journal.after(passed, query.range());
  }

  /** Reports the transfers up to the revision. */
  private void pass(long revision) {
    if (journal.forgotten() > passed) {
      endCompacted(passed + 1);
    }
    for (TransferJournal.Entry entry : transfers()) {
      if (entry.revision() > revision) {
        passed = revision;
        return;
      }
      passed = entry.revision();
      checkStart(entry);
      setOwned(entry.after(owned));
      emit(
          entry.incoming()
              ? new FeedEvent.RangeAcquired(entry.transfer(), entry.revision())
              : new FeedEvent.RangeReleased(
                  entry.transfer(), entry.revision(), watched().isEmpty()));
    }
    TransferJournal newest = state.ownership().journal();
    if (!newest.equals(journal)) { // a snapshot has brought the later transfers
      journal = newest;
      pass(revision);
    }
    passed = revision;
  }

  /** Ends a watch that starts in the future, if its keys move before that. */
  private void checkStart(TransferJournal.Entry entry) {
    if (entry.revision() < query.startRevision()) {
      end(new WatchSignal.Refused(Refusal.MOVED));
    }
  }

  /** Makes the hub report its progress if keys have moved, since no change may follow. */
  private void checkTransfers() {
    List<TransferJournal.Entry> transfers =
        state.ownership().journal().after(passed, query.range());
    if (!transfers.isEmpty() && watch != null) {
      watch.requestProgress();
      checkStart(transfers.getFirst());
    }
  }

  private void emitSignal(WatchSignal signal) {
    if (replica.id() != 0 && state.authState().revision() > authRevision) {
      authRevision = state.authState().revision();
      emit(new FeedEvent.AuthBarrier(authRevision));
    }
    emit(new FeedEvent.Signal(signal));
  }

  private void emit(FeedEvent event) {
    if (!ended) {
      reader.take(event);
    }
  }

  private void endCompacted(long resumeRevision) {
    ShardOwnership ownership = state.ownership();
    long floor = Math.max(state.watchFloor(), ownership.journal().forgotten());
    List<TransferJournal.Entry> transfers = ownership.journal().after(floor, query.range());
    end(
        ownership.ownedRanges().covers(query.range())
            ? new WatchSignal.Compacted(
                resumeRevision, (transfers.isEmpty() ? floor : transfers.getLast().revision()) + 1)
            : WatchSignal.Compacted.OVER_SHARDS);
  }

  private void end(WatchSignal.Ended why) {
    if (!ended) {
      cancel();
      reader.take(new FeedEvent.Signal(why));
    }
  }

  @Override
  public ClientId client() {
    return permit.client();
  }

  @Override
  public boolean isCurrent() {
    return permit.isCurrent();
  }

  /** Authorizes the caller. The hub also asks for that whenever keys have come or gone. */
  @Override
  public Verdict authorize(KeyRange asked) {
    checkTransfers();
    if (replica.id() != 0) {
      checkLeader();
    }
    return permit.authorize(asked);
  }

  private void checkLeader() {
    if (ShardLocator.takesPart(replica.group())
        && replica.group().replication().log().unavailableReason() != Refusal.NO_LEADER) {
      ledNanos = replica.groups().nanoTime();
    } else if (replica.groups().nanoTime() - ledNanos > CUT_OFF.toNanos()) {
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
      watch.requestProgress();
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
