package io.raftkv.application.shard.placement;

import java.time.Duration;

/**
 * The settings by which the cluster splits, merges, repairs and balances its shards. A time, a size
 * or a load of 0 switches its rule off.
 *
 * @param replicas the number of nodes that are to have a shard, if there are so many
 * @param movesAtOnce the greatest number of groups that change their members at one time
 * @param lostAfter the silence after which other nodes take the place of one
 * @param balancesApart the time between two rounds of moves that only even out the nodes
 * @param splitBytes the memory above which a group is split
 * @param splitLoad the keys read and written in a second above which a group is split
 * @param mergeAfter how long automatic neighbours must be small and quiet until they merge
 */
public record BalancerOptions(
    int replicas,
    int movesAtOnce,
    Duration lostAfter,
    Duration balancesApart,
    long splitBytes,
    long splitLoad,
    Duration mergeAfter) {
  /** Returns whether groups split by themselves. */
  public boolean splits() {
    return splitBytes > 0 || splitLoad > 0;
  }
}
