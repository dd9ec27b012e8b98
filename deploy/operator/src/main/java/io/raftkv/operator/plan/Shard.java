package io.raftkv.operator.plan;

import java.util.Set;

/**
 * A shard other than the first group, as the leader reports it.
 *
 * @param nodes the nodes that are to have the keys
 * @param voters the nodes that vote now
 * @param missing how many more working replicas the shard should have
 * @param serves whether the shard has a leader, and no keys move to or from it
 */
public record Shard(long id, Set<String> nodes, Set<String> voters, int missing, boolean serves) {
  boolean isComplete() {
    return serves && missing == 0 && nodes.equals(voters);
  }
}
