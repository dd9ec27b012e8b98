package io.raftkv.application.shard.watch;

import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.rpc.FeedRequest;
import io.raftkv.application.shard.rpc.FeedResponse.FeedEvent;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.RangeTransfer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The part of a watch that one group serves, from the arrival of the first watched keys until the
 * last ones leave. If its replica fails, the subscription goes on at another one.
 */
final class ShardSubscription implements RangeFeed.Reader, ReplicaSelector.Listener {
  /** The position of a subscription that begins with the group's next change. */
  static final long NOW = -1;

  /** The longest time between two positions. An older one may soon be outside the history. */
  private static final Duration FRESH = Duration.ofSeconds(2);

  final long group;
  private final ShardedWatch whole;
  private final ReplicaSelector search;
  private final Deque<FeedEvent> notes = new ArrayDeque<>();
  private @Nullable RangeFeed feed;
  private @Nullable KeyRanges firstHeld;
  private long position; // the watcher has everything up to this revision
  private int told; // and so many changes of the next one
  private boolean isUnproven;
  private boolean isListing;
  private boolean isFed;
  private long answered;
  private boolean ended;

  /**
   * Creates a subscription that has not begun.
   *
   * @param isUnproven whether the position is a plain revision, which may be that of another group
   */
  ShardSubscription(ShardedWatch whole, ResumeToken.ShardPosition start, boolean isUnproven) {
    this.whole = whole;
    this.group = start.shard();
    this.position = start.revision();
    this.told = start.told();
    this.isUnproven = isUnproven;
    this.isListing = position == NOW && whole.query.initial();
    this.search = new ReplicaSelector(whole, group, this);
  }

  void begin() {
    search.next();
  }

  ResumeToken.ShardPosition mark() {
    return new ResumeToken.ShardPosition(group, position, told);
  }

  /**
   * Returns the watched keys that the group had at the start; null until the subscription has
   * begun.
   */
  @Nullable KeyRanges firstHeld() {
    return firstHeld;
  }

  boolean isListing() {
    return isListing;
  }

  /** Returns whether the group has yet to show that it has reached the start. */
  boolean isUnproven() {
    return isUnproven;
  }

  /** Returns whether keys have come whose earlier changes the watcher lacks. */
  boolean awaitsKeys() {
    return notes.peek() instanceof FeedEvent.RangeAcquired;
  }

  /** Returns the last request for progress that the subscription has answered. */
  long answered() {
    return answered;
  }

  private WatchQuery query() {
    WatchQuery asked = whole.query;
    Duration interval = asked.progressInterval();
    return new WatchQuery(
        asked.range(),
        asked.kinds(),
        position + 1,
        told,
        isListing,
        whole.isDivided() && interval.compareTo(FRESH) > 0 ? FRESH : interval);
  }

  @Override
  public boolean seeks() {
    return !ended;
  }

  @Override
  public void askHere(LocalShard place) {
    WatchPermit permit = group == 0 ? whole.sight.permit() : WatchPermit.FULL;
    LocalRangeFeed local = new LocalRangeFeed(place, whole, query(), isUnproven, permit, this);
    feed = local;
    local.open();
  }

  @Override
  public void askThere(Function<FeedRequest, CompletableFuture<ShardResponse>> node) {
    RemoteFeed distant = new RemoteFeed(whole, node, this);
    feed = distant;
    distant.open(query(), isUnproven);
  }

  @Override
  public void giveUp(WatchSignal.Ended why) {
    whole.failed(
        why instanceof WatchSignal.Compacted(long resume, long oldest)
                && resume > 0
                && whole.isDivided()
            ? new WatchSignal.Compacted(position + 1, oldest)
            : why);
  }

  @Override
  public boolean hasRoom() {
    return notes.isEmpty() && (whole.isDivided() || whole.isReady());
  }

  @Override
  public void take(FeedEvent note) {
    switch (note) {
      case FeedEvent.Started(long revision, KeyRanges held) -> {
        search.found();
        isFed = true;
        if (position == NOW) { // any other start is the client's own figure
          show(revision);
        }
        position = revision;
        firstHeld = held;
        askProgress();
        whole.began();
      }
      case FeedEvent.Signal(WatchSignal.Ended why) -> {
        dropFeed();
        // Without the first group this node serves nobody. Initial keys have no position.
        if (group == 0 || (isListing && position != NOW)) {
          giveUp(why);
        } else {
          search.failed(why);
        }
      }
      default -> {
        if (note instanceof FeedEvent.Progress && notes.peekLast() instanceof FeedEvent.Progress) {
          notes.removeLast();
        }
        if (!notes.isEmpty() || !pass(note)) {
          notes.add(note);
        }
      }
    }
  }

  /** Passes on the first waiting event, and returns whether that was possible. */
  boolean step() {
    FeedEvent first = notes.peek();
    if (first == null || !pass(first)) {
      return false;
    }
    notes.poll();
    return true;
  }

  private boolean pass(FeedEvent note) {
    if (!whole.isOpen()) {
      return false;
    }
    if (note instanceof FeedEvent.AuthBarrier(long directoryRevision)) {
      return whole.knows(directoryRevision);
    }
    if (note instanceof FeedEvent.Signal && whole.isDivided() && !whole.isReady()) {
      return false;
    }
    if (note instanceof FeedEvent.Signal(WatchSignal.Initial part)) {
      isListing = !part.last();
      whole.list(part);
      return true;
    }
    return !whole.isListing() && passChange(note);
  }

  private boolean passChange(FeedEvent note) {
    switch (note) {
      case FeedEvent.Signal(WatchSignal.Changed changed) -> {
        reach(changed.of().revision());
        whole.changed(this, changed);
      }
      case FeedEvent.Progress(long revision, long request) -> {
        reach(revision);
        answered = Math.max(answered, request);
        whole.progressed();
      }
      case FeedEvent.RangeAcquired(RangeTransfer move, long revision) -> {
        if (!whole.arrive(move)) {
          return false;
        }
        reach(revision);
      }
      case FeedEvent.RangeReleased(RangeTransfer move, long revision, boolean last) -> {
        reach(revision);
        if (last) {
          whole.remove(this);
        }
        whole.depart(new ResumeToken.PendingTransfer(move, revision - 1));
      }
      default -> throw new IllegalStateException("a note out of turn: " + note.getClass());
    }
    return true;
  }

  private void reach(long revision) {
    isUnproven = false;
    show(revision);
    if (revision > position) {
      position = revision;
      told = 0;
    }
  }

  /** Keeps later stale reads of this node from showing less than the watch. */
  private void show(long revision) {
    whole.groups.distant().shown().raise(group, revision);
  }

  @Override
  public void pause() {
    whole.pause();
  }

  void ready() {
    if (feed != null && notes.isEmpty()) {
      feed.ready();
    }
  }

  /** Passes on the watcher's last request for progress, unless it is answered. */
  void askProgress() {
    if (feed != null && isFed && answered < whole.requests()) {
      feed.askProgress(whole.requests());
    }
  }

  void cancel() {
    ended = true;
    dropFeed();
  }

  private void dropFeed() {
    if (feed != null) {
      feed.cancel();
    }
    feed = null;
    isFed = false;
    notes.clear();
  }
}
