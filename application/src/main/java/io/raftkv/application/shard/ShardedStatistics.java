package io.raftkv.application.shard;

import io.raftkv.application.api.StoreStatistics;
import io.raftkv.application.group.Group;
import io.raftkv.application.visit.SurveyReply;
import io.raftkv.domain.shard.Shard;

/** The statistics of the whole store. */
public final class ShardedStatistics {
  private ShardedStatistics() {}

  /** Adds up what the groups count. The revision, the index and the hash are the first group's. */
  public static StoreStatistics of(ShardGroups groups) {
    StoreStatistics sum = groups.first().store().statistics();
    for (Shard shard : Part.live(groups)) {
      Group group = groups.of(shard.id());
      SurveyReply.Description distant =
          group == null ? groups.distant().survey().description(shard) : null;
      if (distant != null) {
        sum = sum.withMoreKeys(distant.keys() - copies(groups, shard, distant.keys()));
      }
      if (group != null) {
        StoreStatistics more = group.store().statistics();
        long copies = copies(groups, shard, more.keyCount());
        sum =
            new StoreStatistics(
                sum.gets() + more.gets(),
                sum.puts() + more.puts(),
                sum.deletes() + more.deletes(),
                sum.keyCount() + more.keyCount() - copies,
                sum.memoryBytes() + more.memoryBytes(),
                sum.quotaBytes() + more.memoryBytes(), // what these use was taken from it
                sum.revision(),
                sum.appliedIndex(),
                sum.stateHash(),
                sum.cache());
      }
    }
    return sum;
  }

  /** Returns the keys that two groups have, as while keys move and for some seconds after it. */
  private static long copies(ShardGroups groups, Shard shard, long keys) {
    return shard.stage() == Shard.Stage.FILLING ? keys : count(groups.first(), shard);
  }

  private static long count(Group group, Shard shard) {
    return group
        .stateMachine()
        .counter()
        .count(shard.range(), group.stateMachine().view().revision());
  }
}
