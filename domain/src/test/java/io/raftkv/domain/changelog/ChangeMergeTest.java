package io.raftkv.domain.changelog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.shard.RangeTransfer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ChangeMergeTest {
  private static final UUID TXN = new UUID(1, 1);
  private static final ChangeCursor START = ChangeCursor.afterEntry(0, 0);
  private static final ChangePosition FROM = ChangePosition.of(Map.of(0L, START, 1L, START));

  private final ChangeMerge merge = new ChangeMerge(FROM);

  private static ChangeRecord record(
      long group, long revision, long millis, String key, ChangeEvent... events) {
    return new ChangeRecord(
        group,
        new ChangeCursor(revision, millis, revision, events.length),
        millis,
        null,
        List.of(new KeyWrite(KeyWrite.Kind.DELETE, Key.of(key), null)),
        List.of(events));
  }

  private void round(long group, ChangeRecord... records) {
    merge.add(
        group,
        new GroupChanges(
            List.of(records),
            records.length == 0 ? START : records[records.length - 1].end(),
            ChangeBatch.End.CURRENT,
            List.of()));
  }

  private ChangeBatch assertMerged(String keys, ChangeBatch.End end) {
    ChangeBatch batch = Objects.requireNonNull(merge.finish(5, 1_000));
    assertEquals(
        keys,
        batch.records().stream()
            .map(record -> record.keys().stream().map(write -> write.key().utf8()).toList())
            .toList()
            .toString());
    assertEquals(end, batch.end());
    return batch;
  }

  @Test
  void aWriteWaitsForAnEarlierOneThatOnlyTheSecondRoundHas() {
    round(0);
    round(1, record(1, 1, 10, "a"), record(1, 2, 30, "effect"));
    round(0, record(0, 1, 20, "cause"));
    assertMerged("[[a]]", ChangeBatch.End.PARTIAL);
  }

  @Test
  void aTransactionIsOneRecordBetweenTheOtherChangesOfItsKeysWhateverTheClocksSay() {
    round(0, record(0, 1, 10, "p", new ChangeEvent.Committed(TXN, List.of(1L))));
    round(
        1,
        record(1, 1, 50, "before"),
        record(1, 2, 51, "other"),
        record(1, 3, 52, "s", new ChangeEvent.Resolved(TXN, 1)),
        record(1, 4, 53, "after"));
    ChangeBatch batch =
        assertMerged("[[before], [p, s], [other], [], [after]]", ChangeBatch.End.CURRENT);

    assertEquals(List.of(), batch.to().unresolved());
    assertTrue(batch.records().stream().noneMatch(new PositionTracker(batch.to())::advance));
  }

  /** This is why a standby cannot have both whole transactions and the revisions of shards. */
  @Test
  void transactionsStayWholeAlthoughTwoShardsNumberThemInOppositeOrders() {
    UUID other = new UUID(2, 2);
    round(
        0,
        record(0, 1, 10, "a1", new ChangeEvent.Committed(TXN, List.of(1L))),
        record(0, 2, 11, "b2", new ChangeEvent.Committed(other, List.of(1L))));
    round(
        1,
        record(1, 1, 12, "b1", new ChangeEvent.Resolved(other, 0)),
        record(1, 2, 13, "a2", new ChangeEvent.Resolved(TXN, 0)));

    assertMerged("[[a1, a2], [b2, b1], [], []]", ChangeBatch.End.CURRENT);
  }

  @Test
  void aCommitWaitsForItsParts() {
    round(0, record(0, 1, 10, "p", new ChangeEvent.Committed(TXN, List.of(1L))));
    round(1, record(1, 1, 20, "later"));
    assertMerged("[]", ChangeBatch.End.PARTIAL);
  }

  @Test
  void aBatchIsCompleteOnlyUpToACommitThatWaits() {
    round(0, record(0, 1, 10, "p", new ChangeEvent.Committed(TXN, List.of(1L))));
    ChangeRecord later = record(1, 1, 20, "later");
    merge.add(1, new GroupChanges(List.of(later), later.end(), ChangeBatch.End.PARTIAL, List.of()));

    assertEquals(10, assertMerged("[[later]]", ChangeBatch.End.PARTIAL).completeMillis());
  }

  @Test
  void keysAreReleasedBeforeTheyAreAcquiredAndTheirShardEndsThen() {
    RangeTransfer back = new RangeTransfer(1, true);
    round(0, record(0, 1, 10, "acquired", new ChangeEvent.Acquired(back)));
    round(1, record(1, 1, 20, "released", new ChangeEvent.Released(back)));
    assertFalse(assertMerged("[[released], [acquired]]", ChangeBatch.End.CURRENT).to().hasShards());
  }

  @Test
  void keysFromAShardThatThePositionLacksAreAGap() {
    round(0, record(0, 1, 10, "a", new ChangeEvent.Acquired(new RangeTransfer(2, true))));
    round(1, record(1, 1, 20, "b"));
    assertNull(merge.finish(5, 1_000));
  }

  @Test
  void noWritePassesACommitThatWaitsEvenIfTheSecondRoundIsPartial() {
    round(0, record(0, 1, 10, "p", new ChangeEvent.Committed(TXN, List.of(1L))));
    round(1, record(1, 1, 20, "later"));
    ChangeRecord last = record(1, 2, 30, "last");
    merge.add(1, new GroupChanges(List.of(last), last.end(), ChangeBatch.End.PARTIAL, List.of()));

    assertMerged("[]", ChangeBatch.End.PARTIAL);
  }
}
