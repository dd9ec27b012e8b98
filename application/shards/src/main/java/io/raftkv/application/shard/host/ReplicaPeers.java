package io.raftkv.application.shard.host;

import java.util.Collection;
import java.util.function.Predicate;

/** The port that asks other nodes about the group of a shard. Thread-safe. */
public interface ReplicaPeers {
  /**
   * Returns a new check that asks the nodes at the given addresses whether the shard's group goes
   * on without this node. The check blocks, and is false in case of doubt. It may compare the
   * answers with those of its previous call, so a replica keeps one check, and calls it on one
   * thread at a time.
   */
  Predicate<Collection<String>> removalCheck(long shard);

  /**
   * Returns whether one of the nodes at these addresses leads the shard's group, and has committed
   * an entry. Blocks, and is false in case of doubt.
   */
  default boolean hasLeader(long shard, Collection<String> addresses) {
    return false;
  }
}
