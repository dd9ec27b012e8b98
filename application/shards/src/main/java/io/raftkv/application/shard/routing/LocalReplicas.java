package io.raftkv.application.shard.routing;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.cluster.ClusterGroups;
import io.raftkv.application.group.Group;
import io.raftkv.domain.command.Command;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/** The Raft groups of which this node has a replica. Thread-safe. */
public interface LocalReplicas extends ClusterGroups {
  /** Returns the first group. It has the users, the shard map, and the keys of no shard. */
  Group first();

  /**
   * Returns the group with the id, which is 0 for the first; null if this node has not opened it.
   */
  @Nullable Group of(long id);

  /**
   * Works as {@link #of}, but also before the first group has caught up. Only a backup without a
   * quorum may use such a group.
   */
  @Nullable Group stored(long id);

  /** Returns whether this node has found the replicas on its disk since its start. */
  default boolean hasResumed() {
    return true;
  }

  /** Returns the shards of which this node has a replica that is not open. */
  default List<Long> unopened() {
    return List.of();
  }

  /** Returns the client for the groups in which only other nodes take part. */
  ShardClient shardClient();

  /** Returns an executor for what has to wait until keys have moved. Its tasks never block. */
  ScheduledExecutorService waiting();

  /** Returns the size of the largest entry in the log of a shard, by this node's settings. */
  int entryBytesMax();

  @Override
  default int commonEntryBytes() {
    return Math.min(entryBytesMax(), 1 << 20);
  }

  @Override
  default CompletableFuture<WriteReply> submit(long group, Command.Internal command) {
    return ShardLocator.byId(group, this).submit(command);
  }

  /** Returns the most memory for a page from other nodes, whose keys and values are copies. */
  long remotePageBytes();

  /** Returns the members of the cluster, by what they last reported to this node. */
  default List<Cluster.Member> members() {
    return cluster().members();
  }
}
