package io.raftkv.application.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.visit.StatsResponse.Report;
import io.raftkv.application.visit.StatsResponse.ShardStats;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The limits that the quotas of other nodes set for the groups of this one. */
final class ShardStatsCollectorTest {
  private static ShardStats group(long id, long bytes) {
    return new ShardStats(id, 0, bytes, 0, 0, null, List.of(), 0, 0);
  }

  private static Report node(long quotaBytes, ShardStats... groups) {
    return new Report("", quotaBytes, 9, List.of(groups));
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
}
