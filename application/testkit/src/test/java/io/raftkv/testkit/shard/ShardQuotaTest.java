package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.shard.routing.ShardedStatistics;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A refused write names the limit that it has reached. */
final class ShardQuotaTest extends ShardsTestCase {
  private static Command.Change write(String key) {
    return new Command.Put(Key.of(key), Value.of("v"), Command.NO_DEADLINE, Precondition.NONE);
  }

  private void assertRefused(Refusal why) {
    assertEquals(new WriteReply.Refused(why), put(store(), "m", "v"));
    assertEquals(
        new WriteReply.Refused(why), store().batch(List.of(write("a"), write("m")), null).join());
  }

  @Test
  void theQuotaIsNamedUnlessTheNodeHasLessMemory() throws InterruptedException {
    Objects.requireNonNull(groups.of(split(range("m", "n")))).store().limit(0);
    assertRefused(Refusal.STORE_FULL);

    var _ =
        step(new ShardCommand.KeepTogether(new ShardEntry.NoSplitRange(range("m", "n"), 4_000)));
    assertRefused(Refusal.OVER_QUOTA);

    groups.first().store().limit(3_000);
    groups.shardClient().stats().tick();
    assertRefused(Refusal.STORE_FULL);
  }

  @Test
  void theSizeOfAShardWithAQuotaIsWhatTheQuotaCounts() throws InterruptedException {
    long shard = split(range("m", "n"));
    var _ =
        step(new ShardCommand.KeepTogether(new ShardEntry.NoSplitRange(range("m", "n"), 1 << 20)));
    var _ = store().batch(List.of(write("m")), new RequestId("client", 1)).join();
    var group = Objects.requireNonNull(groups.of(shard));
    assertEquals(
        group.store().statistics().memoryBytes(),
        ShardedStatistics.sizeBytes(groups, shard, group));
    assertTrue(ShardedStatistics.sizeBytes(groups, shard, group) > group.stateMachine().bytes());
  }

  @Test
  void theMessageKeepsItsCodeAndDoesNotAdviseMemory() {
    Problem problem = Problems.of(Refusal.OVER_QUOTA);
    assertEquals("store_full", problem.code());
    assertTrue(problem.message().contains("--quota"), problem.message());
    assertFalse(problem.message().contains("memory"), problem.message());
  }
}
