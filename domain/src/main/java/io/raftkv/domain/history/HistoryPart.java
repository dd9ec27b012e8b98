package io.raftkv.domain.history;

import io.raftkv.domain.key.Value;
import io.raftkv.domain.ownership.TransferJournal;
import org.jspecify.annotations.Nullable;

/**
 * A part of the history in a snapshot. The beginning comes first, and parts of one type ascend.
 * Attachments precede their block. Blocks and pages precede their segment.
 */
public sealed interface HistoryPart {
  /** Returns the value in this part; null if it has none. */
  default @Nullable Value value() {
    return null;
  }

  /**
   * The beginning of the first block.
   *
   * @param floor as {@link ChangeHistory#floor}
   * @param readFloor as {@link ChangeHistory#readFloor}
   * @param forgotten as {@link TransferJournal#forgotten}
   */
  record Beginning(Mark first, long floor, long readFloor, long forgotten) implements HistoryPart {}

  /** A range of keys that came or left. */
  record Transfer(TransferJournal.Entry entry) implements HistoryPart {}

  /**
   * A large value that a change has replaced. It stays where it was written.
   *
   * @param offset the number of the block's positions before the change
   */
  record Attachment(int offset, Value value) implements HistoryPart {}

  /** A {@link HistoryBlock}, which begins at the end of the one before. */
  record Block(Mark to, long leastPrepared, Value value) implements HistoryPart {}

  /** A page of the index, with its first entry. */
  record Page(IndexEntry first, Value value) implements HistoryPart {}

  /** The end of an {@link IndexSegment}. */
  record Segment(long to, long weight, int level) implements HistoryPart {}
}
