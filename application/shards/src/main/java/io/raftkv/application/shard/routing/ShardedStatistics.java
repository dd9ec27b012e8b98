package io.raftkv.application.shard.routing;

import io.raftkv.application.api.admin.HistoryReach;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.rpc.StatsResponse;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Adds up the statistics of all groups to those of the whole store. */
public final class ShardedStatistics {
  private ShardedStatistics() {}

  /** Adds up what the groups count. The revision, the index and the hash are the first group's. */
  public static StoreStatistics of(LocalReplicas groups) {
    Group first = groups.first();
    StoreStatistics sum = first.store().statistics();
    if (!groups.map().live().isEmpty()) {
      sum = sum.withMoreKeys(servedKeys(first) - sum.keyCount());
    }
    for (Shard shard : groups.map().live()) {
      Group group = groups.of(shard.id());
      StatsResponse.ShardStats remote =
          group == null ? groups.shardClient().stats().description(shard) : null;
      if (remote != null) {
        sum = sum.withMoreKeys(remote.keys());
      }
      if (group != null) {
        StoreStatistics more = group.store().statistics();

        sum =
            new StoreStatistics(
                sum.gets() + more.gets(),
                sum.puts() + more.puts(),
                sum.deletes() + more.deletes(),
                sum.keyCount() + servedKeys(group),
                sum.memoryBytes() + more.memoryBytes(),
                sum.quotaBytes() + more.memoryBytes(), // what these use was taken from it
                sum.revision(),
                sum.appliedIndex(),
                sum.stateHash(),
                sum.cache(),
                new StoreStatistics.Heap(
                    sum.heap().bytes() + more.heap().bytes(),
                    sum.heap().quotaBytes() + more.heap().bytes()));
      }
    }
    return sum;
  }

  /** Returns how far back the groups on this node reach. The figure is about a second old. */
  public static HistoryReach historyReach(LocalReplicas groups) {
    return HistoryReach.ofAll(openGroups(groups).stream().map(Group::historyReach).toList());
  }

  /** Works as {@link #historyReach}, but measures now if there is no figure yet. */
  public static CompletableFuture<HistoryReach> awaitHistoryReach(LocalReplicas groups) {
    HistoryReach last = historyReach(groups);
    if (last.isKnown() || !groups.cluster().isOpen()) {
      return CompletableFuture.completedFuture(last);
    }
    return CompletableFuture.supplyAsync(
        () -> {
          openGroups(groups).forEach(Group::measureHistory);
          return historyReach(groups);
        },
        groups.environment().scheduler().disk());
  }

  private static List<Group> openGroups(LocalReplicas groups) {
    List<Group> all = new ArrayList<>(List.of(groups.first()));
    for (Shard shard : groups.map().all()) {
      Group group = groups.of(shard.id());
      if (group != null) {
        all.add(group);
      }
    }
    return all;
  }

  /** Returns the memory that a shard uses. The figure of another node is a second or two old. */
  public static long memoryBytes(LocalReplicas groups, Shard shard) {
    Group group = groups.of(shard.id());
    if (group != null) {
      return group.stateMachine().bytes() + group.stateMachine().requestBytes();
    }
    StatsResponse.ShardStats remote = groups.shardClient().stats().description(shard);
    return remote == null ? 0 : remote.bytes();
  }

  /** Returns the size of a group. With a quota of its own, that has the remembered requests too. */
  public static long sizeBytes(LocalReplicas groups, long id, Group group) {
    Shard shard = groups.map().find(id);
    boolean hasQuota = shard != null && groups.map().quotaOf(shard) > 0;
    return group.stateMachine().bytes() + (hasQuota ? group.stateMachine().requestBytes() : 0);
  }

  /**
   * Counts a group's keys without the copies that it has during a transfer and for some seconds
   * after.
   */
  public static long servedKeys(Group group) {
    StateMachine state = group.stateMachine();
    long revision = state.view().revision();
    return state.ownership().ownedRanges().parts().stream()
        .mapToLong(range -> state.counter().count(range, revision))
        .sum();
  }

  /**
   * Counts the writes that this node had no memory for. A shard with a quota of its own says
   * nothing about the node.
   */
  public static long refusedForRoom(LocalReplicas groups) {
    Set<KeyRange> limited =
        groups.map().noSplitRanges().stream()
            .filter(noSplit -> noSplit.quotaBytes() > 0)
            .map(ShardEntry.NoSplitRange::range)
            .collect(Collectors.toSet());
    long refused = groups.first().store().refusedForRoom();
    for (Shard shard : groups.map().all()) {
      Group group = groups.of(shard.id());
      if (group != null && !limited.contains(shard.range())) {
        refused += group.store().refusedForRoom();
      }
    }
    return refused;
  }
}
