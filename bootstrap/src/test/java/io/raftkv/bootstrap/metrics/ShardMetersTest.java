package io.raftkv.bootstrap.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The series of shards follow the list of shards. */
final class ShardMetersTest {
  private final MockClock clock = new MockClock();
  private final MeterRegistry registry = MetricsRegistry.registry(clock);
  private final ShardMeters meters = new ShardMeters(registry, "n1");

  private static Shards.View shard(@Nullable String leader, String member, long keys) {
    return new Shards.View(
        1,
        KeyRange.ALL,
        Shard.Stage.SERVING,
        0,
        keys,
        20,
        0,
        leader,
        List.of("n1"),
        new Shards.Detail(0, false, List.of(member), 2, 30, 40));
  }

  private void show(@Nullable String leader, String member, long keys) {
    meters.show(List.of(shard(leader, member, keys)), 5);
  }

  private void assertGauge(String name, int value) {
    assertEquals(value, registry.get("raftkv_" + name).gauge().value(), name);
  }

  @Test
  void onlyTheLeaderReportsAShard() {
    show("n1", "n1", 9);
    show("n1", "n1", 10);
    Map.of("shard_keys", 10, "shard_memory_bytes", 20, "shard_load", 30, "shard_quota_bytes", 40)
        .forEach(this::assertGauge);
    assertGauge("shards_open_claims", 5);
    show(null, "n1", 10);
    assertGauge("shards_leaderless", 1);
    assertNull(registry.find("raftkv_shard_keys").gauge());
  }

  @Test
  void missingReplicasAreCountedAtEachScrape() {
    List<Shards.View> groups = new ArrayList<>();
    meters.bindMissing(() -> groups);
    assertEquals(Double.NaN, registry.get("raftkv_shards_missing_replicas").gauge().value());
    groups.add(shard("n1", "n1", 0));
    assertGauge("shards_missing_replicas", 2);
  }

  @Test
  void aMoveAgesUntilItEnds() {
    show("n2", "n2", 0);
    clock.addSeconds(90);
    show("n2", "n2", 0);
    assertGauge("shards_moving", 1);
    assertGauge("shards_longest_move_seconds", 90);
    show("n1", "n1", 0);
    assertGauge("shards_longest_move_seconds", 0);
  }
}
