package io.raftkv.application.shard.host;

import java.io.IOException;
import java.util.Set;

/** The port for the files of this node's replicas of shards. Thread-safe; its methods block. */
public interface ReplicaFiles {
  /** Returns whether this node has ever become a member of the shard's group with these files. */
  boolean hasMember(long shard);

  /**
   * Returns whether the files lack a readable identity or their log. Such a replica can only join
   * as a new member.
   */
  default boolean hasLostMembership(long shard) {
    return false;
  }

  /**
   * Finishes the deletions that a crash has interrupted, and returns the shards that have files.
   */
  Set<Long> recover() throws IOException;

  /** Deletes the files of a shard. The membership must go first, so half a replica never votes. */
  void delete(long shard) throws IOException;
}
