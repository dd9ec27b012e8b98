package io.raftkv.application.shard;

import io.raftkv.application.api.Watch;
import io.raftkv.application.api.WatchQuery;
import io.raftkv.application.api.Watcher;
import io.raftkv.application.watch.PermittedWatches;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.key.KeyRange;
import java.util.concurrent.ScheduledExecutorService;

/** The watches of all groups as one. Without shards they are those of the first group. */
public final class ShardedWatches implements PermittedWatches {
  private final ShardGroups groups;
  private final ScheduledExecutorService watching;

  /**
   * Creates the watches.
   *
   * @param watching the executor whose one thread tells all watchers of all groups
   */
  public ShardedWatches(ShardGroups groups, ScheduledExecutorService watching) {
    this.groups = groups;
    this.watching = watching;
  }

  @Override
  public Watch open(WatchQuery query, WatchPermit permit, Watcher watcher) {
    ShardedWatch watch = new ShardedWatch(groups, watching, query, permit, watcher);
    watch.begin();
    return watch;
  }

  @Override
  public boolean isInOneShard(KeyRange range) {
    return groups.map().isInOneGroup(range);
  }
}
