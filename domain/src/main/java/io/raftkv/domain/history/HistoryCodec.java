package io.raftkv.domain.history;

import io.raftkv.domain.key.Value;
import java.util.List;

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

  /** Encodes ascending entries. */
  Value encodeEntries(List<IndexEntry> entries, boolean compresses);

  List<IndexEntry> entries(Value page);
}
