package io.raftkv.application.watch;

import io.raftkv.application.watch.ChangeFilter.Position;
import io.raftkv.application.watch.ChangeFilter.Step;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.history.HistoryReader;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.Mark;
import io.raftkv.domain.history.RangeReader;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyChange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One read of a watch's next changes from the history. It may wait for the disk. */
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

  /** The changes of the current record that lie in the watch's ranges. */
  private final BitSet matches = new BitSet();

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

  List<KeyRange> ranges() {
    return filter.ranges();
  }

  boolean sharesHistory(BlockScan other) {
    return reader.history().equals(other.reader.history());
  }

  /**
   * Reads for several watches at once, so that each change is decoded and looked up only once.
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
      new Group(scans, bytesMax).advance();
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

  /** The scans of one read, with an index of those that the read has reached. */
  private static final class Group {
    private final List<BlockScan> scans;
    private final RangeIndex<BlockScan> index = new RangeIndex<>();
    private final long bytesMax;
    private int reached;
    private long bytes;

    Group(List<BlockScan> scans, long bytesMax) {
      this.scans = scans;
      this.bytesMax = bytesMax;
    }

    void advance() {
      List<KeyRange> ranges =
          scans.stream().flatMap(scan -> scan.ranges().stream()).distinct().toList();
      RangeReader records = new RangeReader(scans.getFirst().reader, ranges);
      // A read that ends within a block makes the next one decode that block again.
      for (int i = 0; i < LOOKUPS_MAX && bytes <= bytesMax - bytesMax / 4; i++) {
        BlockScan first = scans.stream().filter(scan -> !scan.isFull()).findFirst().orElse(null);
        if (first == null) {
          return;
        }
        share(records.read(first::isAhead), first);
      }
    }

    /** Passes records to the scans that they concern, and moves the other scans past them. */
    private void share(List<HistoryRecord> records, BlockScan first) {
      Mark passed = null;
      for (int i = 0; i < records.size() && bytes <= bytesMax; i++) {
        HistoryRecord record = records.get(i);
        while (reached < scans.size()
            && scans.get(reached).start.revision() <= record.to().revision()) {
          BlockScan scan = scans.get(reached++);
          scan.ranges().forEach(range -> index.add(range, scan));
        }
        for (BlockScan scan : concerned(record, first)) {
          if (scan.isFull()) {
            scan.ranges().forEach(range -> index.remove(range, scan));
          } else if (bytes <= bytesMax) {
            scan.skipTo(passed);
            bytes += scan.add(record);
          }
          scan.matches.clear();
        }
        passed = bytes <= bytesMax ? record.to() : passed;
      }
      for (BlockScan scan : scans.subList(0, reached)) {
        scan.skipTo(passed);
      }
    }

    /** Notes the matches of a record. Returns the first scan, and then the others that have any. */
    private List<BlockScan> concerned(HistoryRecord record, BlockScan first) {
      List<BlockScan> concerned = new ArrayList<>();
      concerned.add(first);
      List<KeyChange> changes = record.hasKeys() ? record.changes().changes() : List.of();
      for (int i = 0; i < changes.size(); i++) {
        int change = i;
        index.visit(
            changes.get(i).key(),
            scan -> {
              if (scan.matches.isEmpty() && !scan.equals(first)) {
                concerned.add(scan);
              }
              scan.matches.set(change);
            });
      }
      return concerned;
    }
  }

  private int nextMatch(int from) {
    int next = matches.nextSetBit(from);
    return next < 0 ? Integer.MAX_VALUE : next;
  }

  /** Passes the changes up to a place, of which the watch shows none. */
  private void skipTo(@Nullable Mark to) {
    if (to != null && !isFull() && isAhead(to)) {
      at =
          to.revision() > upTo || to.left() == 0
              ? new Position(Math.min(to.revision(), upTo) + 1, 0)
              : new Position(to.revision(), (int) to.offset());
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
    if (!record.hasKeys() || to.revision() > upTo) {
      skipTo(to);
      return 0;
    }
    int first = (int) to.offset() - record.changes().changes().size();
    while (isAhead(to)) {
      int from = to.revision() == at.revision() ? Math.max(first, at.offset()) : first;
      Step step =
          filter.step(record.changes(), first, to.left() == 0, from, PART_BYTES, this::nextMatch);
      at = step.next();
      room -= step.bytes();
      if (step.signal() != null) {
        steps.add(step);
      }
    }
    return before - room;
  }
}
