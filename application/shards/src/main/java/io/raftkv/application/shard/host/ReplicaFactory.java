package io.raftkv.application.shard.host;

import io.raftkv.application.group.Group;
import java.util.Map;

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
}
