package io.raftkv.application.cluster;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.port.Environment;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.shard.ShardMap;
import java.util.concurrent.CompletableFuture;

/**
 * The Raft groups of the cluster, for those who need not know where a group runs. The module for
 * shards implements this. Thread-safe.
 */
public interface ClusterGroups {
  /** Returns the state of the whole cluster. */
  ClusterState cluster();

  /** Returns this node's time and random numbers. */
  Environment environment();

  /**
   * Returns the size of an entry that every group takes, whatever the settings of its nodes. The
   * store divides its own large commands by it. Only a simulation has less than 1 MiB.
   */
  int commonEntryBytes();

  /** Proposes a command in the group with the id, which is 0 for the first. */
  CompletableFuture<WriteReply> submit(long group, Command.Internal command);

  /** Returns the time of this node's monotonic clock. */
  default long nanoTime() {
    return environment().scheduler().nanoTime();
  }

  /** Returns the shard map as this node knows it now. */
  default ShardMap map() {
    return cluster().map();
  }
}
