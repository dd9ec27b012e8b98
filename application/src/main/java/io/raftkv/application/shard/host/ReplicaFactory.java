package io.raftkv.application.shard.host;

import io.raftkv.application.group.Group;
import java.util.Collection;
import java.util.Map;
import java.util.function.Predicate;

/** The port that creates this node's replica of a shard's group. Thread-safe. */
public interface ReplicaFactory {
  /**
   * Creates the group of a shard over the files that this node has of it. The caller starts it.
   *
   * @param initialMembers the addresses by node id if this node bootstraps the group with those
   *     nodes; else empty, and a replica without files must not vote before a leader admits it
   * @param shards the number of shards on this node, which all replay their logs at a start
   */
  Group create(long shard, Map<String, String> initialMembers, int shards);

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
