package io.raftkv.domain.history;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A reader of consecutive records, in pieces of at most {@link HistoryRecord#PIECE_CHANGES}
 * changes. It keeps nothing from being dropped. For one thread at a time; may wait for the disk.
 */
public final class HistoryCursor {
  private final HistoryReader reader;
  private final Deque<HistoryRecord> ahead = new ArrayDeque<>();
  private Predicate<Mark> isReached;
  private long position;

  HistoryCursor(HistoryReader reader, Predicate<Mark> isReached, long position) {
    this.reader = reader;
    this.isReached = isReached;
    this.position = position;
  }

  /**
   * Returns the next piece; null at the end of the history. If records were dropped, the piece does
   * not begin where the last one has ended, which the caller must check.
   *
   * @throws DamagedHistoryException if the piece's block cannot be read
   */
  public @Nullable HistoryRecord next() {
    if (ahead.isEmpty()) {
      ahead.addAll(reader.read(isReached));
    }
    HistoryRecord record = ahead.peek();
    if (record == null) {
      return null;
    }
    long first = Math.max(position, record.from().position());
    HistoryRecord piece = record.slice(first, first + HistoryRecord.PIECE_CHANGES);
    long end = piece.to().position();
    position = end;
    if (end == record.to().position()) {
      ahead.remove();
      isReached = mark -> mark.position() > end;
    }
    return piece;
  }
}
