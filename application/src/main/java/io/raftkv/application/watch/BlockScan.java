package io.raftkv.application.watch;

import io.raftkv.application.watch.ChangeFilter.Position;
import io.raftkv.application.watch.ChangeFilter.Step;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.history.HistoryReader;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.Mark;
import io.raftkv.domain.history.RangeReader;
import io.raftkv.domain.key.KeyRange;
import java.util.ArrayList;
import java.util.List;

/** One read of a watch's next changes from the blocks of the history. It waits for the disk. */
final class BlockScan {
  /** The size of a part. A stream may hold one part while it waits for memory. */
  private static final int PART_BYTES = 32 << 10;

  /** The number of lookups after which other watches get their turn. Each takes a block at most. */
  private static final int LOOKUPS_MAX = 32;

  private final HistoryReader reader;
  private final ChangeFilter filter;
  private final Position start;
  private final long upTo;
  private final List<Step> steps = new ArrayList<>();
  private Position at;
  private long room;

  /** Prepares a read that ends with the revision {@code upTo} at the latest. */
  BlockScan(HistoryReader reader, ChangeFilter filter, Position start, long upTo) {
    this.reader = reader;
    this.filter = filter;
    this.start = start;
    this.at = start;
    this.upTo = upTo;
  }

  Position start() {
    return start;
  }

  boolean sharesHistory(BlockScan other) {
    return reader.history().equals(other.reader.history());
  }

  /**
   * Reads for several watches at once, since decoding a block costs far more than filtering it.
   * Returns the steps of each scan. The first scan has none if the history lacks its start. Only
   * that scan is sure to advance.
   *
   * @param scans scans of one history, in the order of their starts
   * @param bytes the approximate size of each scan's steps
   * @param bytesMax the same for all steps together
   */
  static List<List<Step>> read(List<BlockScan> scans, long bytes, long bytesMax) {
    BlockScan first = scans.getFirst();
    scans.forEach(scan -> scan.room = bytes);
    try {
      advance(scans, bytesMax);
    } catch (DamagedHistoryException e) {
      if (first.at.equals(first.start)
          && first.isKept()) { // otherwise the watcher first gets what lies before
        if (scans.size() == 1) {
          throw e;
        }
        var _ = read(List.of(first), bytes, bytesMax); // perhaps only the others need the block
      }
    }
    return scans.stream().map(scan -> scan.result(scan.equals(first))).toList();
  }

  private static void advance(List<BlockScan> scans, long bytesMax) {
    List<KeyRange> ranges =
        scans.stream().flatMap(scan -> scan.filter.ranges().stream()).distinct().toList();
    RangeReader records = new RangeReader(scans.getFirst().reader, ranges);
    long left = bytesMax;
    for (int i = 0; i < LOOKUPS_MAX; i++) {
      List<BlockScan> open = scans.stream().filter(scan -> !scan.isFull()).toList();
      if (open.isEmpty()) {
        return;
      }
      for (HistoryRecord record : records.read(open.getFirst()::isAhead)) {
        for (BlockScan scan : open) {
          left -= scan.isFull() ? 0 : scan.add(record);
          if (left < 0) {
            return;
          }
        }
      }
    }
  }

  private List<Step> result(boolean isFirst) {
    if (!isKept() || at.equals(start)) {
      return isFirst ? List.of() : List.of(new Step(null, start, 0));
    }
    steps.add(new Step(null, at, 0));
    return steps;
  }

  private boolean isKept() {
    return reader.history().floor() < start.revision();
  }

  private boolean isFull() {
    return room <= 0 || at.revision() > upTo;
  }

  /** The end of a revision always counts, since a client may name any offset. */
  private boolean isAhead(Mark mark) {
    return mark.revision() > at.revision()
        || (mark.revision() == at.revision() && (mark.offset() > at.offset() || mark.left() == 0));
  }

  /**
   * Adds a whole record, since most watchers cannot send less. Returns the size of the new steps.
   */
  private long add(HistoryRecord record) {
    long before = room;
    Mark to = record.to();
    while (at.revision() <= upTo && isAhead(to)) {
      if (to.revision() > upTo || (!record.hasKeys() && to.left() == 0)) {
        at = new Position(Math.min(to.revision(), upTo) + 1, 0);
      } else if (!record.hasKeys()) {
        at = new Position(to.revision(), (int) to.offset());
      } else {
        int first = (int) to.offset() - record.changes().changes().size();
        int from = to.revision() == at.revision() ? Math.max(first, at.offset()) : first;
        Step step = filter.step(record.changes(), first, to.left() == 0, from, PART_BYTES);
        at = step.next();
        room -= step.bytes();
        if (step.signal() != null) {
          steps.add(step);
        }
      }
    }
    return before - room;
  }
}
