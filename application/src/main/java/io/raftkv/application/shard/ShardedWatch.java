package io.raftkv.application.shard;

import io.raftkv.application.api.Watch;
import io.raftkv.application.api.WatchQuery;
import io.raftkv.application.api.WatchSignal;
import io.raftkv.application.api.Watcher;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Move;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;

/**
 * One watch over the groups that serve its keys. When keys move, the watch follows them: the old
 * group tells everything up to the move, and the new one the rest.
 *
 * <p>Changes of one shard come in their order. Revisions of different shards cannot be compared, so
 * a watch over several can only begin now, not at a revision. Only the thread of the watches uses
 * an object of this class, except for the methods of {@link Watch}.
 */
final class ShardedWatch implements Watch {
  final ShardGroups groups;
  final ScheduledExecutorService watching;
  final WatchQuery query;
  final WatchPermit permit;
  private final Watcher watcher;
  private final List<WatchedStay> stays = new ArrayList<>();
  private int unopened; // of the stays with which the watch begins
  private int unlisted; // of those that still tell the keys as they were at the beginning
  private long openedAt;
  private boolean ended;

  ShardedWatch(
      ShardGroups groups,
      ScheduledExecutorService watching,
      WatchQuery query,
      WatchPermit permit,
      Watcher watcher) {
    this.groups = groups;
    this.watching = watching;
    this.query = query;
    this.permit = permit;
    this.watcher = watcher;
  }

  void begin() {
    unopened = 1;
    unlisted = 1;
    new WatchedStay(this, query.range(), true).begin();
  }

  /** Begins the parts of a range that belongs to several shards. */
  void beginApart(List<Part> parts, long startRevision) {
    if (startRevision > 0) {
      long now = groups.first().stateMachine().view().revision();
      end(new WatchSignal.Compacted(startRevision, now + 1));
      return;
    }
    unopened += parts.size() - 1;
    unlisted += parts.size() - 1;
    for (Part part : parts) {
      part.ranges().forEach(range -> new WatchedStay(this, range, true).begin());
    }
  }

  boolean hasEnded() {
    return ended;
  }

  void add(WatchedStay stay) {
    stays.add(stay);
  }

  void remove(WatchedStay stay) {
    stays.remove(stay);
  }

  /** Goes on with a part of the keys, which have left the group where they were watched. */
  void follow(KeyRange range, Move move) {
    new WatchedStay(this, range, false).follow(move);
  }

  boolean isReady() {
    return watcher.isReady();
  }

  void pause() {
    watcher.pause();
  }

  /** Tells the watcher once all parts have begun. */
  void opened(long revision) {
    openedAt = Math.max(openedAt, revision);
    unopened--;
    if (unopened == 0) {
      watcher.next(new WatchSignal.Opened(openedAt));
    }
  }

  void tell(WatchSignal signal) {
    if (signal instanceof WatchSignal.Initial(long revision, var entries, boolean last)) {
      unlisted -= last ? 1 : 0;
      watcher.next(new WatchSignal.Initial(revision, entries, last && unlisted == 0));
    } else {
      watcher.next(signal);
    }
  }

  void end(WatchSignal.Ended why) {
    if (!ended) {
      stop();
      watcher.next(why);
    }
  }

  private void stop() {
    ended = true;
    stays.forEach(WatchedStay::cancel);
    stays.clear();
  }

  @Override
  public void ready() {
    watching.execute(() -> List.copyOf(stays).forEach(WatchedStay::ready));
  }

  @Override
  public void askProgress() {
    watching.execute(() -> List.copyOf(stays).forEach(WatchedStay::askProgress));
  }

  @Override
  public void cancel() {
    watching.execute(this::stop);
  }
}
