package io.raftkv.domain.history;

import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Changes;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Reads a history forwards for some keys, and skips blocks in which the index shows none of them.
 * The rules of a {@link HistoryReader} apply.
 */
public final class RangeReader {
  /** The most pages of a segment that are searched. Keys that fill more are in most blocks. */
  private static final int PAGES_MAX = 8;

  private final HistoryReader reader;
  private final List<KeyRange> ranges;
  private final NavigableSet<Long> positions = new TreeSet<>();
  private boolean hasSkipped;
  private long searchedTo; // the end of the segment that the positions are from

  public RangeReader(HistoryReader reader, List<KeyRange> ranges) {
    this.reader = reader;
    this.ranges = ranges;
  }

  /**
   * Returns some records, from the first one whose end passes the test. They may have other keys,
   * too. One record without changes stands for skipped blocks. Calls must not go back.
   */
  public List<HistoryRecord> read(Predicate<Mark> isReached) {
    try {
      return read(isReached, PAGES_MAX);
    } catch (DamagedHistoryException perhapsUnneeded) {
      return read(isReached, Integer.MAX_VALUE);
    }
  }

  /** Returns whether a read has skipped blocks, which may have other keys. */
  public boolean hasSkipped() {
    return hasSkipped;
  }

  private List<HistoryRecord> read(Predicate<Mark> isReached, int pagesMax) {
    HistoryBlock block = reader.history().find(isReached, 0).block();
    if (block == null || !search(block.from().position(), pagesMax)) {
      return reader.read(isReached);
    }
    Long next = positions.ceiling(block.from().position());
    HistoryBlock target = reader.history().blockAt(next == null ? searchedTo - 1 : next);
    if (target == null || (next != null && next < block.to().position())) {
      return reader.read(isReached);
    }
    hasSkipped = true;
    Mark to = next == null ? target.to() : target.from();
    Changes none = new Changes(to.revision(), to.index(), 0, to.millis(), List.of());
    return List.of(new HistoryRecord(HistoryRecord.Kind.EVENTS, block.from(), to, none, List.of()));
  }

  /** Finds the keys' changes in the segment of a position. Returns false if that costs too much. */
  private boolean search(long position, int pagesMax) {
    if (position < searchedTo) {
      return true;
    }
    List<IndexSegment> all = reader.history().index(0).segments();
    int at = Ring.search(all, one -> one.to() > position);
    if (at == all.size()) {
      return false;
    }
    IndexSegment segment = all.get(at);
    int pages = 0;
    for (KeyRange range : ranges) {
      pages += segment.pagesOf(range, position).size();
      if (pages > pagesMax) {
        return false;
      }
    }
    positions.clear();
    for (KeyRange range : ranges) {
      reader.visit(
          segment,
          range,
          position,
          false,
          entry -> {
            positions.add(entry.position());
            return true;
          });
    }
    searchedTo = segment.to();
    return true;
  }
}
