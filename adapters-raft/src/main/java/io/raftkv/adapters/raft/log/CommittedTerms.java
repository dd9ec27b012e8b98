package io.raftkv.adapters.raft.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries that a node knows to be committed, as a range of indexes for each of the latest
 * terms. Terms never fall within a log, so a single position can prove that another log lacks such
 * an entry.
 *
 * @param ranges the oldest first. A range may lack entries of its term that came in a snapshot
 * @param ledTerm the last term in which this node has committed a write as the leader; 0 for none
 */
public record CommittedTerms(List<Range> ranges, long ledTerm) {
  public static final CommittedTerms NONE = new CommittedTerms(List.of(), 0);

  /** The number of ranges with which a {@link FlushMark} fits into one sector. */
  private static final int RANGES_MAX = 16;

  /** The size of the encoded form. */
  public static final int BYTES = (1 + 3 * RANGES_MAX) * Long.BYTES;

  /** Committed entries of one term. */
  public record Range(long term, long first, long last) {}

  public CommittedTerms {
    ranges = List.copyOf(ranges.subList(Math.max(0, ranges.size() - RANGES_MAX), ranges.size()));
  }

  /** Returns the last committed entry; {@link LogPosition#NONE} if none is known. */
  public LogPosition last() {
    return ranges.isEmpty()
        ? LogPosition.NONE
        : new LogPosition(ranges.getLast().term(), ranges.getLast().last());
  }

  /**
   * Returns these terms with an entry after the last one.
   *
   * @param isOwn whether this node has appended the entry as the leader
   */
  public CommittedTerms with(LogPosition entry, boolean isOwn) {
    List<Range> more = new ArrayList<>(ranges);
    long first =
        !more.isEmpty() && more.getLast().term() == entry.term()
            ? more.removeLast().first()
            : entry.index();
    more.add(new Range(entry.term(), first, entry.index()));
    return new CommittedTerms(more, isOwn ? entry.term() : ledTerm);
  }

  /** Returns these terms without the entries from this index on. */
  public CommittedTerms before(long index) {
    return new CommittedTerms(
        ranges.stream()
            .filter(range -> range.first() < index)
            .map(range -> new Range(range.term(), range.first(), Math.min(range.last(), index - 1)))
            .toList(),
        ledTerm);
  }

  /**
   * Returns the first committed entry that a log with this position is known to lack; {@link
   * Long#MAX_VALUE} if that log may have them all.
   */
  public long firstLost(long term, long index) {
    for (Range range : ranges) {
      if (term > range.term() && index <= range.last()) {
        return index;
      }
      if (term < range.term() && index >= range.first()) {
        return range.first();
      }
    }
    return Long.MAX_VALUE;
  }

  /** Returns the same for a log that has the entries of other terms. */
  public long firstLost(CommittedTerms other) {
    long lost = Long.MAX_VALUE;
    for (Range range : other.ranges) {
      lost = Math.min(lost, firstLost(range.term(), range.first()));
      lost = Math.min(lost, firstLost(range.term(), range.last()));
    }
    return lost;
  }

  /**
   * Writes the led term, and then term, first and last index of 16 ranges; i64 each, 0 if unused.
   */
  public void writeTo(ByteBuffer bytes) {
    int end = bytes.position() + BYTES;
    bytes.putLong(ledTerm);
    ranges.forEach(
        range -> bytes.putLong(range.term()).putLong(range.first()).putLong(range.last()));
    while (bytes.position() < end) {
      bytes.putLong(0);
    }
  }

  /** Reads the bytes of {@link #writeTo}. */
  public static CommittedTerms read(ByteBuffer bytes) {
    long ledTerm = bytes.getLong();
    List<Range> ranges = new ArrayList<>();
    for (int i = 0; i < RANGES_MAX; i++) {
      Range range = new Range(bytes.getLong(), bytes.getLong(), bytes.getLong());
      if (range.term() > 0) {
        ranges.add(range);
      }
    }
    return new CommittedTerms(ranges, ledTerm);
  }
}
