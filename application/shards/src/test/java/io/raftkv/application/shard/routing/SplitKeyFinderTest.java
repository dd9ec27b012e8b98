package io.raftkv.application.shard.routing;

import static io.raftkv.application.shard.placement.SimulatedCluster.MIB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests where a group is halved. */
final class SplitKeyFinderTest {
  private final StateMachine state =
      new StateMachine(new Retention(1_000, MIB), ChangeListener.NONE);
  private long index;

  private void apply(Command command) {
    var _ = state.apply(new LogEntry(++index, new CommandBatch(1, List.of(command))));
  }

  private void put(long lease, String value, String... keys) {
    for (String key : keys) {
      apply(new Command.Put(Key.of(key), Value.of(value), 0, Precondition.NONE, lease));
    }
  }

  private static KeyRange prefix(String text) {
    return KeyRange.prefix(Key.of(text).toByteArray());
  }

  private void assertSplitKey(String key, boolean byWrites, KeyRange... noSplitRanges) {
    assertEquals(
        KeyRange.ALL.from(Key.of(key), true),
        SplitKeyFinder.findSplitPoint(state, List.of(noSplitRanges), byWrites, 50).range());
  }

  @Test
  void halvesTheMemoryOrTheWritesAtAShortKey() {
    put(0, "", "alpha", "beta", "ägypten", "österreich");
    assertSplitKey("ä", false);
    assertEquals(
        KeyRange.ALL.from(Key.of("ö"), true),
        SplitKeyFinder.findSplitPoint(state, List.of(), false, 25).range());
    put(0, "x".repeat(500), "österreich");
    assertSplitKey("ö", false);
    put(0, "", "alpha", "alpha", "alpha", "alpha");
    assertSplitKey("b", true);
  }

  @Test
  void goesAroundNoSplitRanges() {
    put(0, "", "a", "t1a", "t1b", "t1c", "t1d", "t2a", "t2b");
    assertSplitKey("t2", false, prefix("t2"), prefix("t1"), prefix("t1b"));
    assertNull(SplitKeyFinder.findSplitPoint(state, List.of(KeyRange.ALL), false, 50).range());
  }

  @Test
  void goesAroundTheQueueOfALock() {
    put(0, "", "a", "b", "z");
    for (long lease = 10; lease < 16; lease++) {
      apply(new Command.GrantLease(lease, 60_000));
      put(lease, "", "lock/" + Long.toHexString(lease));
    }
    assertSplitKey("l", false);
  }

  @Test
  void needsTwoKeys() {
    assertNull(SplitKeyFinder.findSplitPoint(state, List.of(), false, 50).range());
    put(0, "", "a");
    assertNull(SplitKeyFinder.findSplitPoint(state, List.of(), false, 50).range());
  }

  @Test
  void theFirstGroupGivesAWholeRangeBetweenShards() {
    put(0, "", "a", "b", "m", "xx", "yy");
    apply(
        new Command.ShardOp(new ShardCommand.Release(1, new RangeTransfer(1, false), prefix("m"))));
    assertSplitKey("n", false);
  }
}
