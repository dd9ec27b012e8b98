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
  private final ShardedWatch watch;
  private final ReplicaSelector selector;
  private final Deque<FeedEvent> events = new ArrayDeque<>();
  private @Nullable RangeFeed feed;
  private @Nullable KeyRanges firstOwned;
  private long position; // the watcher has everything up to this revision
  private int delivered; // and so many changes of the next one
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
  ShardSubscription(ShardedWatch watch, ResumeToken.ShardPosition start, boolean isUnproven) {
    this.watch = watch;
    this.group = start.shard();
    this.position = start.revision();
    this.delivered = start.delivered();
    this.isUnproven = isUnproven;
    this.isListing = position == NOW && watch.query.initial();
    this.selector = new ReplicaSelector(watch, group, this);
  }

  void begin() {
    selector.next();
  }

  ResumeToken.ShardPosition shardPosition() {
    return new ResumeToken.ShardPosition(group, position, delivered);
  }

  /**
   * Returns the watched keys that the group had at the start; null until the subscription has
   * begun.
   */
  @Nullable KeyRanges firstOwned() {
    return firstOwned;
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
    return events.peek() instanceof FeedEvent.RangeAcquired;
  }

  /** Returns the last request for progress that the subscription has answered. */
  long answered() {
    return answered;
  }

  private WatchQuery query() {
    WatchQuery asked = watch.query;
    Duration interval = asked.progressInterval();
    return new WatchQuery(
        asked.range(),
        asked.kinds(),
        position + 1,
        delivered,
        isListing,
        watch.isDivided() && interval.compareTo(FRESH) > 0 ? FRESH : interval,
        null,
        asked.mayStartStale(),
        asked.refusesFuture());
  }

  @Override
  public boolean needsReplica() {
    return !ended;
  }

  @Override
  public void tryLocal(LocalShard replica) {
    WatchPermit permit = watch.authFilter.permit(group);
    LocalRangeFeed localFeed =
        new LocalRangeFeed(replica, watch, query(), isUnproven, permit, this);
    feed = localFeed;
    localFeed.open();
  }

  @Override
  public void tryRemote(Function<FeedRequest, CompletableFuture<ShardResponse>> node) {
    RemoteFeed remoteFeed = new RemoteFeed(watch, node, this);
    feed = remoteFeed;
    remoteFeed.open(query(), isUnproven);
  }

  @Override
  public void giveUp(WatchSignal.Ended why) {
    watch.failed(
        why instanceof WatchSignal.Compacted(long resume, long oldest)
                && resume > 0
                && watch.isDivided()
            ? new WatchSignal.Compacted(position + 1, oldest)
            : why);
  }

  @Override
  public boolean hasRoom() {
    return events.isEmpty() && (watch.isDivided() || watch.isReady());
  }

  @Override
  public void take(FeedEvent event) {
    switch (event) {
      case FeedEvent.Started(long revision, KeyRanges owned) -> {
        selector.found();
        isFed = true;
        if (position == NOW) { // any other start is the client's own figure
          show(revision);
        }
        position = revision;
        firstOwned = owned;
        askProgress();
        watch.began();
      }
      case FeedEvent.Signal(WatchSignal.Ended why) -> {
        dropFeed();
        // Without the first group this node serves nobody. Initial keys have no position.
        if (group == 0 || (isListing && position != NOW)) {
          giveUp(why);
        } else {
          selector.failed(why);
        }
      }
      default -> {
        if (event instanceof FeedEvent.Progress
            && events.peekLast() instanceof FeedEvent.Progress) {
          events.removeLast();
        }
        if (!events.isEmpty() || !pass(event)) {
          events.add(event);
        }
      }
    }
  }

  /** Passes on the first waiting event, and returns whether that was possible. */
  boolean passNext() {
    FeedEvent first = events.peek();
    if (first == null || !pass(first)) {
      return false;
    }
    events.poll();
    return true;
  }

  private boolean pass(FeedEvent event) {
    if (!watch.isOpen() || (watch.unfinishedBy() != null && !equals(watch.unfinishedBy()))) {
      return false;
    }
    if (event instanceof FeedEvent.AuthBarrier(long authRevision)) {
      return watch.knowsAuthRevision(authRevision);
    }
    if (event instanceof FeedEvent.Signal && watch.isDivided() && !watch.isReady()) {
      return false;
    }
    if (event instanceof FeedEvent.Signal(WatchSignal.Initial part)) {
      isListing = !part.last();
      watch.list(part);
      return true;
    }
    return !watch.isListing() && passChange(event);
  }

  private boolean passChange(FeedEvent event) {
    switch (event) {
      case FeedEvent.Signal(WatchSignal.Changed changed) -> {
        long revision = changed.of().revision();
        reach(revision - 1);
        show(revision);
        position = changed.hasMore() ? revision - 1 : revision;
        delivered = changed.hasMore() ? changed.positions().getLast() + 1 : 0;
        watch.changed(this, changed);
      }
      case FeedEvent.Progress(long revision, long request) -> {
        reach(revision);
        answered = Math.max(answered, request);
        watch.progressed();
      }
      case FeedEvent.RangeAcquired(RangeTransfer transfer, long revision) -> {
        reach(revision - 1); // an unfinished revision would keep the source from its departure
        if (!watch.arrive(transfer)) {
          return false;
        }
        reach(revision);
      }
      case FeedEvent.RangeReleased(RangeTransfer transfer, long revision, boolean last) -> {
        reach(revision);
        if (last) {
          watch.remove(this);
        }
        watch.depart(new ResumeToken.PendingTransfer(transfer, revision - 1));
      }
      default -> throw new IllegalStateException("a note out of turn: " + event.getClass());
    }
    return true;
  }

  private void reach(long revision) {
    watch.finishUpTo(revision);
    isUnproven = false;
    show(revision);
    if (revision > position) {
      position = revision;
      delivered = 0;
    }
  }

  /** Keeps later stale reads of this node from showing less than the watch. */
  private void show(long revision) {
    watch.groups.shardClient().watermarks().raise(group, revision);
  }

  @Override
  public void pause() {
    watch.pause();
  }

  void ready() {
    if (feed != null && events.isEmpty()) {
      feed.ready();
    }
  }

  /** Passes on the watcher's last request for progress, unless it is answered. */
  void askProgress() {
    if (feed != null && isFed && answered < watch.requests()) {
      feed.askProgress(watch.requests());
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
    events.clear();
  }
}
