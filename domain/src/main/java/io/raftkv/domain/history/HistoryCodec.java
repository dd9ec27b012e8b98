package io.raftkv.domain.history;

import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyChange;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The format of the history's blocks and index pages. Thread-safe. Decoding may wait for the disk,
 * and throws an {@link UnreadableValueException} for damaged bytes.
 */
public interface HistoryCodec {
  /** Encodes consecutive records. Of a {@link StoredValue}, the block gets only the size. */
  Value encodeRecords(List<HistoryRecord> records);

  /**
   * Decodes the records between two places. A value that the block lacks is {@link
   * LazyValue#missing}.
   */
  List<HistoryRecord> records(Value block, Mark from, Mark to);

  /**
   * Opens a block for reads of single changes by their positions, which may cost far less than its
   * {@link #records}. The function returns null if the block has no change at a position.
   */
  LongFunction<@Nullable KeyChange> changes(Value block, Mark from, Mark to);

  /** Encodes ascending entries. */
  Value encodeEntries(List<IndexEntry> entries, boolean compresses);

  List<IndexEntry> entries(Value page);
}
