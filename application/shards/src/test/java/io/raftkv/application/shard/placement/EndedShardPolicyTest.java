package io.raftkv.application.shard.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.shard.rpc.StatsResponse.ShardStats;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardMap;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shards 1 and 2 have merged into the first group, and shard 2 did so first. */
final class EndedShardPolicyTest {
  private final EndedShardPolicy policy = new EndedShardPolicy();
  private final Map<Long, ShardStats> groups =
      new HashMap<>(Map.of(0L, stats(0, 1L, 2L), 1L, stats(1, 1L), 2L, stats(2, 2L)));
  private long replicasMax = 4;

  private static ShardStats stats(long id, Long... merges) {
    return new ShardStats(id, 0, 0, 1, 1, "n1", List.of("n1"), 0, 0, List.of(merges));
  }

  private static Shard ended(long id) {
    return new Shard(
        id, KeyRange.ALL, Shard.Stage.ENDED, 1, 10 - id, Map.of("n1", "n1:1"), 0, false);
  }

  /** Returns the shard that is removed so long after the merges; 0 for none. */
  private long removedAfter(int minutes) {
    var node =
        new ClusterView.Node(
            "n1", "n1:1", "", true, true, 1, replicasMax, LeaderPreference.of(null));
    var map = new ShardMap(List.of(ended(1), ended(2)), List.of(), List.of());
    Duration time = Duration.ofMinutes(minutes);
    return policy
        .next(new ClusterView(List.of(node), map, groups), time.toMillis(), time.toNanos())
        .map(change -> ((ShardCommand.Remove) change.command()).id())
        .orElse(0L);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void aShardStaysUntilEitherGroupHasDroppedTheMerge(long group) {
    assertEquals(0, removedAfter(0));
    assertEquals(0, removedAfter(600));
    groups.put(group, stats(group, 2L));
    assertEquals(0, removedAfter(601));
    assertEquals(1, removedAfter(602));
  }

  @Test
  void theOldestShardMakesRoomOnceNoRequestIsRepeated() {
    replicasMax = 3;
    assertEquals(0, removedAfter(59));
    assertEquals(2, removedAfter(61));
  }

  @Test
  void aShardWithoutAQuorumStaysForAnHour() {
    groups.remove(1L);
    assertEquals(0, removedAfter(100));
    assertEquals(0, removedAfter(159));
    assertEquals(1, removedAfter(160));
  }
}
