package io.raftkv.application.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.history.BlockStore;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.history.HistoryCodec;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.IndexEntry;
import io.raftkv.domain.history.Mark;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The list of recent changes over a history in blocks. */
final class ChangesScanTest {
  private static final long NO_LIMIT = 1L << 40;

  private final Blocks blocks = new Blocks();
  private final StateMachine state =
      new StateMachine(
          new Retention(NO_LIMIT, 4_000, NO_LIMIT, NO_LIMIT),
          RequestLimits.STANDARD,
          blocks,
          ChangeListener.NONE);

  /** Blocks and pages whose bytes are only their numbers. */
  private static final class Blocks implements BlockStore, BlockStore.Source, HistoryCodec {
    private final Map<Value, List<HistoryRecord>> records = new HashMap<>();
    private final Map<Value, List<IndexEntry>> pages = new HashMap<>();
    private long damagedPosition = -1;

    @Override
    public Value encodeRecords(List<HistoryRecord> all) {
      Value name = Value.of("block " + records.size());
      records.put(name, List.copyOf(all));
      return name;
    }

    @Override
    public List<HistoryRecord> records(Value block, Mark from, Mark to) {
      if (from.position() <= damagedPosition && damagedPosition < to.position()) {
        throw new UnreadableValueException("damaged", new IOException());
      }
      return Objects.requireNonNull(records.get(block));
    }

    @Override
    public Value encodeEntries(List<IndexEntry> entries, boolean compresses) {
      Value name = Value.of("page " + pages.size());
      pages.put(name, List.copyOf(entries));
      return name;
    }

    @Override
    public List<IndexEntry> entries(Value page) {
      return Objects.requireNonNull(pages.get(page));
    }

    @Override
    public BlockStore blocks() {
      return this;
    }

    @Override
    public HistoryCodec codec() {
      return this;
    }

    @Override
    public int thresholdBytes() {
      return Integer.MAX_VALUE;
    }

    @Override
    public int attachedBytes() {
      return Integer.MAX_VALUE;
    }

    @Override
    public Value keep(Value value) {
      return value;
    }

    @Override
    public Value keepBlock(Value bytes) {
      return bytes;
    }

    @Override
    public void writeBlock(Value kept) {}

    @Override
    public void awaitRoom() {}
  }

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
                    List.of(KeyRange.ALL), before, 0, 1, 99, ReadConsistency.STALE))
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
}
