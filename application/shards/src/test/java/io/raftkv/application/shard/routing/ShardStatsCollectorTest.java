package io.raftkv.application.shard.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.api.admin.StoreStatistics.Heap;
import io.raftkv.application.shard.rpc.StatsResponse.Report;
import io.raftkv.application.shard.rpc.StatsResponse.ShardStats;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The reports of other nodes combine, and their quotas limit the groups of this node. */
final class ShardStatsCollectorTest {
  private static ShardStats group(long id, long bytes) {
    return new ShardStats(id, 0, bytes, 0, 0, null, List.of(), 0, 0, List.of());
  }

  private static Report node(long quotaBytes, ShardStats... groups) {
    return new Report("", quotaBytes, 9, List.of(groups), List.of());
  }

  @Test
  void nodeWithValuesOnDiskReportsTheQuotaThatItReachesFirst() {
    assertEquals(9_000, ShardStatsCollector.reportedQuota(9_000, 10, new Heap(10, 100)));
    assertEquals(100, ShardStatsCollector.reportedQuota(9_000, 50, new Heap(50, 100)));
    assertEquals(4_000, ShardStatsCollector.reportedQuota(9_000, 2_000, new Heap(50, 100)));
    assertEquals(2_000, ShardStatsCollector.reportedQuota(9_000, 2_000, new Heap(100, 100)));
    assertEquals(9_000, ShardStatsCollector.reportedQuota(9_000, 8_000, new Heap(50, 100)));
  }

  @Test
  void theFullestReplicaLimitsAGroup() {
    List<Report> others =
        List.of(node(100, group(0, 10), group(1, 85)), node(100, group(0, 10), group(2, 20)));
    assertEquals(Map.of(0L, 15L, 1L, 90L, 2L, 90L), ShardStatsCollector.limits(others, Map.of()));
  }

  @Test
  void growthSinceTheReportCounts() {
    List<Report> others = List.of(node(100, group(0, 10), group(1, 20)));
    assertEquals(Map.of(0L, 0L, 1L, 90L), ShardStatsCollector.limits(others, Map.of(1L, 120L)));
  }

  @Test
  void theCollectorBelievesTheNewestLeaderAndAddsUpTheLoad() {
    ShardStats deposed = new ShardStats(1, 5, 5, 5, 1, "n1", List.of("n1"), 1, 2, List.of());
    ShardStats leader = new ShardStats(1, 6, 6, 6, 2, "n2", List.of("n2"), 10, 20, List.of());
    ShardStats candidate = new ShardStats(1, 0, 0, 0, 9, null, List.of(), 0, 0, List.of());
    assertEquals(
        leader.with("n2", 11, 22),
        ShardStatsCollector.combined(candidate, ShardStatsCollector.combined(deposed, leader)));
  }
}
