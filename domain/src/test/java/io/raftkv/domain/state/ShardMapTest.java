package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.ShardMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The rules by which shards are split, merged and kept whole. */
final class ShardMapTest {
  private static final Outcome REFUSED = new Outcome.ShardCommandRejected();

  private final LoggedState first = new LoggedState();

  @AfterEach
  void theShardMapSurvivesASnapshot() {
    first.checkImage();
  }

  private static KeyRange range(String from, String to) {
    return new KeyRange(Key.of(from), true, Key.of(to), false);
  }

  private static ShardCommand add(String from, String to) {
    return new ShardCommand.Add(range(from, to), Map.of("n1", "h:1"), false);
  }

  private long done(ShardCommand step) {
    return assertInstanceOf(Outcome.ShardCommandApplied.class, first.apply(step)).number();
  }

  private ShardMap map() {
    return first.machine.ownership().map();
  }

  private Shard shard(long id) {
    return Objects.requireNonNull(map().find(id));
  }

  /** Ends the transfer of the shard, and returns its epoch. */
  private long transfer(long id) {
    long epoch = done(new ShardCommand.SetStage(id, shard(id).stage(), true));
    done(
        new ShardCommand.SetStage(
            id, shard(id).transfer().back() ? Shard.Stage.ENDED : Shard.Stage.SERVING, false));
    return epoch;
  }

  @Test
  void aShardGivesAwayOnlyOneOfItsEnds() {
    transfer(done(add("b", "y")));
    for (ShardCommand wrong : List.of(add("c", "d"), add("b", "y"), add("a", "c"), add("a", "z"))) {
      assertEquals(REFUSED, first.apply(wrong));
    }
    long tail = done(add("d", "y"));
    long middle = done(add("c", "d"));
    assertEquals(
        List.of(range("b", "c"), range("c", "d"), range("d", "y")),
        map().live().stream().map(Shard::range).toList());
    assertEquals(shard(middle), map().shardOf(Key.of("c")));
    assertNull(map().shardOf(Key.of("y")));
    assertTrue(map().mayTransferNow(shard(tail)));
    assertFalse(map().mayTransferNow(shard(middle)));
  }

  @Test
  void aSplitThatHasNotBegunCanBeGivenUp() {
    transfer(done(add("b", "y")));
    long tail = done(add("d", "y"));
    long middle = done(add("c", "d"));
    assertEquals(
        REFUSED, first.apply(new ShardCommand.Remove(tail)), "its keys would have no shard");
    done(new ShardCommand.Remove(middle));
    done(new ShardCommand.Remove(tail));
    assertEquals(range("b", "y"), shard(1).range());
    assertEquals(REFUSED, first.apply(new ShardCommand.SetStage(tail, Shard.Stage.FILLING, true)));
  }

  @Test
  void onlyNeighboursThatAreNotBusyMerge() {
    transfer(done(add("a", "b")));
    transfer(done(add("b", "c")));
    transfer(done(add("c", "d")));
    assertEquals(REFUSED, first.apply(new ShardCommand.Merge(1, 3)));
    assertEquals(REFUSED, first.apply(new ShardCommand.Merge(1, 1)));
    done(new ShardCommand.Merge(1, 2));
    assertEquals(REFUSED, first.apply(new ShardCommand.Merge(2, 3)));
    assertEquals(REFUSED, first.apply(add("b", "bb")));
    long epoch = transfer(1);
    assertEquals(range("a", "c"), shard(2).range());
    done(new ShardCommand.Remove(1));
    done(new ShardCommand.Merge(2, 3));
    assertTrue(transfer(2) > epoch, "the number of an attempt is never used again");
  }

  @Test
  void noSplitKeyCutsANoSplitRange() {
    done(new ShardCommand.KeepTogether(new ShardEntry.NoSplitRange(range("m", "n"), 0)));
    assertEquals(REFUSED, first.apply(add("a", "mm")));
    assertEquals(REFUSED, first.apply(add("ma", "mb")));
    transfer(done(add("m", "n")));
    assertEquals(REFUSED, first.apply(add("mm", "n")));
    assertEquals(
        REFUSED,
        first.apply(
            new ShardCommand.KeepTogether(new ShardEntry.NoSplitRange(range("l", "o"), 0))));
    first.checkImage();
    done(new ShardCommand.AllowSplit(range("m", "n")));
    done(add("mm", "n"));
  }
}
