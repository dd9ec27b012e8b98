package io.raftkv.application.watch;

import io.raftkv.domain.history.BlockStore;
import io.raftkv.domain.history.HistoryCodec;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.IndexEntry;
import io.raftkv.domain.history.Mark;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyChange;
import java.io.IOException;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Blocks in memory, whose reads are counted and can fail. */
public final class CountedBlocks implements BlockStore, BlockStore.Source, HistoryCodec {
  private final IdentityHashMap<Value, List<HistoryRecord>> records = new IdentityHashMap<>();
  private final IdentityHashMap<Value, List<IndexEntry>> pages = new IdentityHashMap<>();
  int reads;
  long damagedRevision = -1;
  public long damagedPosition = -1;

  @Override
  public Value encodeRecords(List<HistoryRecord> all) {
    Value name = Value.of("block");
    records.put(name, List.copyOf(all));
    return name;
  }

  @Override
  public List<HistoryRecord> records(Value block, Mark from, Mark to) {
    reads++;
    if ((from.revision() < damagedRevision && damagedRevision <= to.revision())
        || (from.position() <= damagedPosition && damagedPosition < to.position())) {
      throw new UnreadableValueException("damaged", new IOException());
    }
    return Objects.requireNonNull(records.get(block));
  }

  @Override
  public LongFunction<@Nullable KeyChange> changes(Value block, Mark from, Mark to) {
    Map<Long, KeyChange> changes = new HashMap<>();
    for (HistoryRecord record : records(block, from, to)) {
      long position = record.from().position();
      for (KeyChange change : record.changes().changes()) {
        changes.put(position++, change);
      }
    }
    return changes::get;
  }

  @Override
  public Value encodeEntries(List<IndexEntry> entries, boolean compresses) {
    Value name = Value.of("page");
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
