package io.raftkv.application.watch;

import io.raftkv.application.watch.ChangeFilter.Position;
import io.raftkv.application.watch.ChangeFilter.Step;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.history.HistoryReader;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.Mark;
import io.raftkv.domain.history.RangeReader;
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

  /** Returns steps of about this size together; none if the history lacks the start. */
  List<Step> read(long bytes) {
    room = bytes;
    RangeReader records = new RangeReader(reader, filter.ranges());
    try {
      for (int i = 0; i < LOOKUPS_MAX && !isFull(); i++) {
        records.read(this::isAhead).forEach(this::add);
      }
    } catch (DamagedHistoryException e) {
      if (at.equals(start) && isKept()) { // otherwise the watcher first gets what lies before
        throw e;
      }
    }
    steps.add(new Step(null, at, 0));
    return isKept() && !at.equals(start) ? steps : List.of();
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

  private void add(HistoryRecord record) {
    Mark to = record.to();
    while (!isFull() && isAhead(to)) {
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
  }
}
