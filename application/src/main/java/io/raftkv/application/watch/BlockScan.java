package io.raftkv.application.watch;

import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.fairness.ClientId;
import io.raftkv.application.watch.ChangeFilter.Position;
import io.raftkv.application.watch.ChangeFilter.Step;
import io.raftkv.application.watch.SharedSteps.Cursor;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.history.HistoryReader;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.Mark;
import io.raftkv.domain.history.RangeReader;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyChange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
  private @Nullable SharedSteps result;

  /**
   * The key that scans have in common if the earliest of them can read for all.
   *
   * @param withinRevision their start; null if each begins with a whole revision
   */
  private record ScanKey(
      List<KeyRange> ranges, Set<KeyChange.Kind> kinds, @Nullable Position withinRevision) {}

  /** A watch's wish for its changes from a start, up to the revision {@code upTo} at most. */
  record Request(
      ClientId client, HistoryReader reader, ChangeFilter filter, Position start, long upTo) {}

  private BlockScan(Request request) {
    reader = request.reader();
    filter = request.filter();
    start = request.start();
    at = start;
    upTo = request.upTo();
  }

  private List<KeyRange> ranges() {
    return filter.ranges();
  }

  /**
   * Reads for several watches at once, so that each change is decoded and looked up only once.
   * Requests with equal filters share their steps. The first request gets no steps if the history
   * lacks its start. Only that one is sure to advance; another one gets nothing if it has not.
   *
   * @param requests requests for one history, in the order of their starts
   * @param bytes the approximate size of each request's steps
   * @param bytesMax the same for all distinct steps together
   */
  static List<Optional<Cursor>> read(List<Request> requests, long bytes, long bytesMax) {
    Map<ScanKey, BlockScan> earliest = new LinkedHashMap<>();
    Set<List<KeyRange>> needed = new HashSet<>();
    List<BlockScan> scans = new ArrayList<>();
    for (Request one : requests) {
      Position within = one.start().offset() == 0 ? null : one.start();
      ScanKey key = new ScanKey(one.filter().ranges(), one.filter().query().kinds(), within);
      scans.add(earliest.computeIfAbsent(key, _ -> new BlockScan(one)));
      if (one.client().equals(requests.getFirst().client())) {
        needed.add(key.ranges());
      }
    }
    advance(List.copyOf(earliest.values()), needed, bytes, bytesMax);
    List<Optional<Cursor>> found = new ArrayList<>();
    for (int i = 0; i < scans.size(); i++) {
      Cursor steps = scans.get(i).stepsFrom(requests.get(i).start());
      found.add(
          Optional.ofNullable(
              steps == null && i == 0 ? new SharedSteps(List.of()).from(0) : steps));
    }
    return found;
  }

  private static void advance(
      List<BlockScan> scans, Set<List<KeyRange>> needed, long bytes, long bytesMax) {
    BlockScan first = scans.getFirst();
    scans.forEach(scan -> scan.room = bytes);
    try {
      new Group(scans, bytesMax).advance(needed);
    } catch (DamagedHistoryException e) {
      // Otherwise the watcher first gets what lies before.
      if (first.at.equals(first.start) && first.isKept()) {
        if (scans.size() == 1) {
          throw e;
        }
        // Perhaps only the others need the block.
        advance(List.of(first), Set.of(first.ranges()), bytes, bytesMax);
      }
    }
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

    /**
     * Reads the blocks for these ranges. Other scans end where a block is skipped, or half of the
     * memory is used.
     */
    void advance(Set<List<KeyRange>> needed) {
      List<KeyRange> ranges = needed.stream().flatMap(List::stream).distinct().toList();
      List<BlockScan> own = scans.stream().filter(one -> needed.contains(one.ranges())).toList();
      List<BlockScan> others =
          scans.stream().filter(one -> !needed.contains(one.ranges())).toList();
      RangeReader records = new RangeReader(scans.getFirst().reader, ranges);
      // A read that ends within a block makes the next one decode that block again.
      for (int i = 0; i < LOOKUPS_MAX && bytes <= bytesMax - bytesMax / 4; i++) {
        if (own.stream().allMatch(BlockScan::isFull)) {
          return;
        }
        BlockScan first = scans.stream().filter(scan -> !scan.isFull()).findFirst().orElseThrow();
        List<HistoryRecord> next = records.read(first::isAhead);
        if (records.hasSkipped() || bytes > bytesMax / 2) {
          others.forEach(other -> other.room = 0);
        }
        share(next, first);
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

  /** Returns the steps of this scan for a watch that starts with it, or at a later revision. */
  private @Nullable Cursor stepsFrom(Position from) {
    if (!isKept() || Position.ORDER.compare(at, from) <= 0) {
      return null;
    }
    if (result == null) {
      steps.add(new Step(null, at, 0));
      result = new SharedSteps(steps);
    }
    int first = 0;
    while (steps.get(first).signal() instanceof WatchSignal.Changed part
        && part.of().revision() < from.revision()) {
      first++;
    }
    return result.from(first);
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
