package io.raftkv.application.shard.watch;

import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.budget.MemoryPool;
import io.raftkv.application.port.Scheduler;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.watch.PermittedWatches;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.key.KeyRange;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/** Opens watches that span all groups. Without shards they are those of the first group. */
public final class ShardedWatches implements PermittedWatches {
  private static final long CHECK_MILLIS = 100;

  private final LocalReplicas groups;
  private final ScheduledExecutorService watching;
  private final MemoryPool fetches;

  /**
   * Creates the watches.
   *
   * @param watching the executor whose one thread notifies all watchers of all groups
   * @param fetchBytes the memory for changes from other nodes that watchers have not taken yet
   */
  public ShardedWatches(LocalReplicas groups, ScheduledExecutorService watching, long fetchBytes) {
    this.groups = groups;
    this.watching = watching;
    Scheduler scheduler = groups.environment().scheduler();
    Executor later = scheduler.delayed(Duration.ofMillis(CHECK_MILLIS), watching);
    this.fetches =
        new MemoryPool(MemoryPool.Use.FETCHES, fetchBytes, this, scheduler::nanoTime, later);
  }

  @Override
  public Watch open(WatchQuery query, WatchPermit permit, Watcher watcher) {
    ShardedWatch watch = new ShardedWatch(groups, watching, fetches, query, permit, watcher);
    watch.begin();
    return watch;
  }

  @Override
  public boolean isInOneShard(KeyRange range) {
    return groups.map().isInOneGroup(range);
  }
}
