package io.raftkv.application.group;

import io.raftkv.application.port.GrowthObserver;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.application.watch.WatchObserver;
import java.util.function.Function;

/**
 * The adapters of one group.
 *
 * @param replication creates the replication of the state that is given to it
 * @param values the place for large values
 * @param cache the cache in front of the state
 */
public record GroupPorts(
    Function<ReplicatedState, Replication> replication,
    ValueLog values,
    PointReadCache cache,
    WatchObserver watches,
    GrowthObserver growth) {
  /** Creates the ports of a group that nobody observes. */
  public GroupPorts(
      Function<ReplicatedState, Replication> replication, ValueLog values, PointReadCache cache) {
    this(replication, values, cache, WatchObserver.NONE, GrowthObserver.NONE);
  }
}
