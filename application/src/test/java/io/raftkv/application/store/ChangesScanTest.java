package io.raftkv.application.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.SizesReply;
import io.raftkv.application.watch.CountedBlocks;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The lists of recent changes and of sizes over a history in blocks. */
final class ChangesScanTest {
  private static final long NO_LIMIT = 1L << 40;

  private final CountedBlocks blocks = new CountedBlocks();
  private final StateMachine state =
      new StateMachine(
          new Retention(NO_LIMIT, 4_000, NO_LIMIT, NO_LIMIT),
          RequestLimits.STANDARD,
          blocks,
          ChangeListener.NONE);

  private void apply(long index, Command command) {
    state.apply(new LogEntry(index, new CommandBatch(index, List.of(command))));
    while (state.packer().isDue()) {
      state.packer().packBlock();
    }
  }

  /** Writes nine revisions of 100 keys each. Their times equal their numbers. */
  @BeforeEach
  void write() {
    for (int revision = 1; revision <= 9; revision++) {
      apply(
          revision,
          new Command.Batch(
              IntStream.range(0, 100)
                  .<Command.Change>mapToObj(
                      i -> new Command.Put(Key.of("k" + i), Value.of("v"), 0, Precondition.NONE))
                  .toList()));
    }
  }

  private ChangesReply.Rows page(ChangesReply.Position before, boolean isAdmin) {
    return (ChangesReply.Rows)
        new ChangesScan(
                new KvRequest.ListChanges(
                    List.of(KeyRange.ALL), before, 0, 1, 99, ReadConsistency.STALE, null))
            .run(new PastReads(state, Runnable::run, isAdmin));
  }

  private static List<Long> revisions(ChangesReply.Rows page) {
    page.rows().forEach(row -> assertEquals(100, row.written()));
    return page.rows().stream().map(row -> row.position().revision()).toList();
  }

  @Test
  void aDamagedBlockCostsOnlyItsRevision() {
    blocks.damagedPosition = 450;

    ChangesReply.Rows newer = page(ChangesReply.Position.after(9), true);
    assertEquals(List.of(9L, 8L, 7L, 6L), revisions(newer));
    ChangesReply.Position next = Objects.requireNonNull(newer.next());
    assertThrows(DamagedHistoryException.class, () -> page(next, true));
    assertEquals(List.of(4L, 3L, 2L, 1L), revisions(page(ChangesReply.Position.after(4), true)));
  }

  @Test
  void onlyAdminsSeeBehindACompaction() {
    apply(10, new Command.Compact(7));

    assertEquals(List.of(9L, 8L), revisions(page(ChangesReply.Position.after(9), false)));
    assertEquals(9, revisions(page(ChangesReply.Position.after(9), true)).size());
  }

  private int oldVersions(int pageLimit, long changes, boolean isAdmin) {
    var request = new KvRequest.ListSizes(List.of(KeyRange.ALL), pageLimit, ReadConsistency.STALE);
    int versions = 0;
    for (SizesReply.Place next = SizesReply.Place.first(changes, 0); next != null; ) {
      SizesReply.Past page =
          PastSizes.page(new PastReads(state, Runnable::run, isAdmin), request, next);
      assertTrue(page.sizes().size() <= pageLimit);
      versions += page.sizes().size();
      next = page.next();
    }
    return versions;
  }

  @Test
  void pagesOfSizesEndWithinRevisionsAndObeyCompactions() {
    assertEquals(250, oldVersions(7, 250, true));
    apply(10, new Command.Compact(7));
    for (int limit : List.of(1, 33, 100, 5_000)) {
      assertEquals(800, oldVersions(limit, Long.MAX_VALUE, true));
      assertEquals(200, oldVersions(limit, Long.MAX_VALUE, false));
    }
  }
}
