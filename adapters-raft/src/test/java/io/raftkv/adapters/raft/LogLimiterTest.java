package io.raftkv.adapters.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.network.ShardLimits;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.budget.SharedLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The logs of all shards may have 100 entries, and 100 bytes. */
final class LogLimiterTest {
  private final ShardLimits limits =
      new ShardLimits(
          new SharedLimit(0), new SharedLimit(100L * LogLimiter.INDEX_BYTES), new SharedLimit(100));
  private final List<String> snapshots = new ArrayList<>();

  private LogLimiter shard(String name) {
    return new LogLimiter(
        limits,
        () -> {
          snapshots.add(name);
          return CompletableFuture.completedFuture(new SnapshotReply.Failed(""));
        });
  }

  @ParameterizedTest
  @CsvSource({"1,0", "0,1"})
  void theLongLogGetsSnapshotsWhileAllAreTooLongAndItGrows(long entries, long bytes) {
    LogLimiter large = shard("large");
    LogLimiter small = shard("small");
    large.check(90 * entries, 90 * bytes);
    small.check(20 * entries, 20 * bytes);
    assertEquals(List.of(), snapshots);
    for (int size : List.of(90, 91, 110, 90)) {
      large.check(size * entries, size * bytes);
    }
    assertEquals(List.of("large", "large"), snapshots);
    assertTrue(large.isExceeded());
    small.close();
    assertFalse(large.isExceeded());
  }
}
