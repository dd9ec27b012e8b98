package io.raftkv.application.cluster;

import io.raftkv.application.group.Group;
import io.raftkv.domain.shard.Shard;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Raft groups that run on this node, for its health checks and periodic tasks. Without shards
 * there is only the first. The module for shards implements this. Thread-safe.
 */
public interface NodeGroups extends ClusterGroups {
  /** Returns the first group, followed by the groups of all shards that this node has opened. */
  List<Group> all();

  /** Returns the group with the id, which is 0 for the first; null if it is not open here. */
  @Nullable Group of(long id);

  /** Returns the shards of which this node has a replica that is not open. */
  List<Long> unopened();

  /** Returns whether the shard map gives this node a replica of the shard. */
  boolean isWanted(Shard shard);

  /**
   * Returns why a node that has just started is not ready, in words for people; null if it is. A
   * rolling restart must not go on before the replicas on disk have caught up. Later, no shard
   * counts: other nodes answer for a replica that cannot.
   */
  @Nullable String unavailableReason();

  /** Returns whether a shard can only go on after a restart of the process. */
  boolean needsRestart();

  /**
   * Drops the node's oldest blocks of history beyond their own room and what the keys leave of
   * theirs. So deleted values keep the room that they had. Call this every second or so.
   */
  void trimBlocks();
}
