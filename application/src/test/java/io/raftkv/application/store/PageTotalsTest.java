package io.raftkv.application.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.watch.CountedBlocks;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The totals of the pages of a list at an earlier revision. */
final class PageTotalsTest {
  private static final long NO_LIMIT = 1L << 40;

  private final StateMachine state =
      new StateMachine(
          new Retention(NO_LIMIT, 4_000, NO_LIMIT, NO_LIMIT),
          RequestLimits.STANDARD,
          new CountedBlocks(),
          ChangeListener.NONE);
  private final PageTotals totals = new PageTotals(state);
  private int counts;

  @BeforeEach
  void write() {
    for (int i = 1; i <= 9; i++) {
      Command put = new Command.Put(Key.of("k" + i), Value.of("v"), 0, Precondition.NONE);
      state.apply(new LogEntry(i, new CommandBatch(i, List.of(put))));
    }
  }

  private long total(long revision, KeyRange range) {
    PageQuery query =
        new PageQuery(List.of(range), revision, false, 2, NO_LIMIT, ReadConsistency.STALE, true);
    PageReply reply =
        totals
            .read(
                query,
                page -> {
                  counts += page.counts() ? 1 : 0;
                  return new PastReads(state, Runnable::run, true).scan(page, revision);
                })
            .join();
    return ((PageReply.Page) reply).total();
  }

  private static KeyRange from(String key, boolean inclusive) {
    return KeyRange.ALL.from(Key.of(key), inclusive);
  }

  @Test
  void aListCountsOnlyForItsFirstPage() {
    assertEquals(7, total(7, KeyRange.ALL));
    assertEquals(5, total(7, from("k2\0", true)));
    assertEquals(3, total(7, from("k4", false)));
    assertEquals(1, total(7, from("k6\0", true)));
    assertEquals(1, counts);
  }

  @Test
  void anotherRevisionOrRangeIsCountedAnew() {
    assertEquals(7, total(7, KeyRange.ALL));
    assertEquals(6, total(8, from("k2", false)));
    assertEquals(6, total(7, from("k2", true)));
    assertEquals(2, total(7, from("k2", false).to(Key.of("k5"), false)));
    assertEquals(4, counts);
  }
}
