package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.admin.HistoryReach;
import io.raftkv.application.api.kv.ChangeSelection;
import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.plan.Cursor;
import io.raftkv.application.plan.Difference;
import io.raftkv.application.plan.KeyRules;
import io.raftkv.application.plan.Reads;
import io.raftkv.application.plan.WriteLimits;
import io.raftkv.application.shard.routing.ShardedStatistics;
import io.raftkv.application.undo.ChangeDiff;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The list of recent changes at a node that asks another one for shards, and the history's reach.
 */
final class RecentChangesTest extends ShardsTestCase {
  RecentChangesTest() {
    super(true);
  }

  static KvRequest.ListChanges list(int limit, int keysMin) {
    return new KvRequest.ListChanges(
        List.of(KeyRange.ALL),
        ChangesReply.Position.after(Long.MAX_VALUE),
        0,
        keysMin,
        limit,
        ReadConsistency.LINEARIZABLE,
        null);
  }

  private ChangesReply.Rows page(KvRequest.ListChanges request) {
    ChangesReply reply = store().execute(request).join();
    return assertInstanceOf(ChangesReply.Rows.class, reply, reply::toString);
  }

  private List<ChangesReply.Row> all(KvRequest.ListChanges request) {
    ChangesReply.Rows page = page(request);
    assertTrue(page.rows().size() <= request.limit());
    List<ChangesReply.Row> rows = new ArrayList<>(page.rows());
    if (page.next() != null) {
      rows.addAll(all(request.withBefore(page.next())));
    }
    return rows;
  }

  private static List<String> keys(List<ChangesReply.Row> rows) {
    return rows.stream().map(row -> row.key().utf8()).sorted().toList();
  }

  private void write(List<String> written) {
    for (int i = 0; i < 40; i++) {
      written.add((i % 3 == 0 ? "a/" : "m/") + written.size());
      put(store(), written.getLast(), "v");
    }
  }

  @Test
  void pagesOfAnySizeHaveEachWriteOnceAcrossASplitAndAMerge() throws InterruptedException {
    List<String> written = new ArrayList<>();
    write(written);
    long shard = split();
    write(written);
    merge(shard);
    write(written);

    List<ChangesReply.Row> rows = all(list(1_000, 1));
    assertEquals(written.stream().sorted().toList(), keys(rows));
    List<Long> times = rows.stream().map(row -> row.position().millis()).toList();
    assertEquals(times.stream().sorted().toList(), times.reversed());
    for (int limit : List.of(1, 2, 7)) {
      assertEquals(rows, all(list(limit, 1)));
    }
  }

  private void putTwo(String prefix) {
    var _ =
        store()
            .batch(
                Stream.of("1", "2")
                    .<Command.Change>map(
                        name ->
                            new Command.Put(
                                Key.of(prefix + name),
                                Value.EMPTY,
                                Command.NO_DEADLINE,
                                Precondition.NONE))
                    .toList(),
                null)
            .join();
  }

  @Test
  void aGroupThatRunsOutOfWorkHoldsBackTheOlderRowsOfOthers() throws InterruptedException {
    split();
    putTwo("a/");
    putTwo("m/");
    for (int i = 0; i < 300; i++) {
      put(store(), "m/large", "v".repeat(128 << 10));
    }

    assertEquals(List.of(), page(list(9, 2)).rows());
    assertEquals(List.of("a/1", "m/1"), keys(all(list(9, 2))));
  }

  private HistoryReach reach() {
    var _ = state(0);
    groups.first().measureHistory();
    return ShardedStatistics.historyReach(groups);
  }

  @Test
  void theHistoryReachesBackToTheFirstWriteUntilItIsDropped() {
    assertEquals(HistoryReach.UNKNOWN, reach());
    write(new ArrayList<>());
    List<ChangesReply.Row> rows = all(list(99, 1)).reversed();
    assertEquals(new HistoryReach(rows.getFirst().position().millis(), 0), reach());

    var _ = store().execute(new KvRequest.CompactAll(30)).join();
    assertEquals(new HistoryReach(rows.get(29).position().millis(), 30), reach());
    assertEquals(rows.subList(30, 40), all(list(99, 1)).reversed());
  }

  @Test
  void theReachIsKnownBeforeItsFirstPeriodicMeasurement() {
    write(new ArrayList<>());
    long first = all(list(99, 1)).getLast().position().millis();
    var _ = state(0); // the writes went through the other node
    assertEquals(new HistoryReach(first, 0), ShardedStatistics.awaitHistoryReach(groups).join());
  }

  @Test
  void aYoungShardShortensTheReachOnlyIfItHasDroppedRevisions() {
    HistoryReach first = new HistoryReach(100, 0);
    assertEquals(
        first, HistoryReach.ofAll(List.of(first, new HistoryReach(200, 0), HistoryReach.UNKNOWN)));
    assertEquals(200, HistoryReach.ofAll(List.of(first, new HistoryReach(200, 7))).millis());
  }

  @Test
  void eachRowCanBeUndoneAcrossASplitAndAMerge() throws InterruptedException {
    List<String> written = new ArrayList<>();
    write(written);
    long shard = split();
    write(written);
    merge(shard);
    for (ChangesReply.Row row : all(list(1_000, 1))) {
      long revision = row.position().revision();
      var one =
          new ChangeSelection(
              List.of(),
              List.of(new ChangeSelection.Revisions(row.position().group(), revision, revision)));
      Difference only =
          new ChangeDiff(new Cursor(""), KeyRange.ALL, one, false)
              .compare(
                  new Reads(store(), Runnable::run), new KeyRules(store(), WriteLimits.NONE, false))
              .join()
              .getFirst()
              .getFirst();
      assertEquals(row.key(), only.key());
      assertNull(only.wanted());
      assertNull(only.obstacle());
    }
  }
}
