package io.raftkv.application.watch;

import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/** The changes that a watch shows, given the ranges that its caller may see. Immutable. */
record ChangeFilter(WatchQuery query, List<KeyRange> ranges) {
  /**
   * A place among the changes.
   *
   * @param offset the number of the revision's changes before the place
   */
  record Position(long revision, int offset) {
    static final Comparator<Position> ORDER =
        Comparator.comparingLong(Position::revision).thenComparingInt(Position::offset);
  }

  /**
   * A step of a watch that is behind.
   *
   * @param signal null if the watcher is to see nothing
   * @param next the position after the step
   * @param bytes the approximate memory of the signal, if nothing else holds its keys and values
   * @param skipped the number of changes that were looked at, and are not shown
   */
  record Step(@Nullable WatchSignal signal, Position next, long bytes, int skipped) {
    Step(@Nullable WatchSignal signal, Position next, long bytes) {
      this(signal, next, bytes, 0);
    }
  }

  /** The approximate memory of a decoded change and its signal, besides key and values. */
  static final int CHANGE_BYTES = 320;

  /** Returns the next step within a whole revision, from a position on. */
  Step step(Changes whole, int from) {
    return step(
        whole, 0, true, from, Long.MAX_VALUE, i -> sees(whole.changes().get(i).key()) ? i : i + 1);
  }

  /**
   * Returns the next step within some changes of a revision.
   *
   * @param first the position of the first of these changes in the revision
   * @param isLast whether the revision ends with these changes
   * @param from the position at which the step begins
   * @param bytesMax the size at which the step ends
   * @param skip gets the index of one of these changes. Returns it if the key is in the ranges, and
   *     otherwise a later one with no such key before it
   */
  Step step(
      Changes piece, int first, boolean isLast, int from, long bytesMax, IntUnaryOperator skip) {
    List<KeyChange> shown = new ArrayList<>(1);
    List<Integer> positions = new ArrayList<>(1);
    int end = first + piece.changes().size();
    int at = from;
    long bytes = 0;
    for (int last = from + Math.min(end - from, HistoryRecord.PIECE_CHANGES);
        at < last && bytes < bytesMax; ) {
      int next = skip.applyAsInt(at - first);
      if (next > at - first) {
        at = first + Math.min(next, last - first);
        continue;
      }
      KeyChange change = piece.changes().get(next);
      if (query.wants(change.kind())) {
        shown.add(change);
        positions.add(at);
        bytes +=
            CHANGE_BYTES
                + change.key().size()
                + heapBytes(change.now())
                + heapBytes(change.before());
      }
      at++;
    }
    boolean hasMore = at < end || !isLast;
    return new Step(
        shown.isEmpty()
            ? null
            : new WatchSignal.Changed(piece.with(List.of()), shown, positions, hasMore),
        hasMore ? new Position(piece.revision(), at) : new Position(piece.revision() + 1, 0),
        bytes,
        at - from - shown.size());
  }

  private boolean sees(Key key) {
    for (int i = 0; i < ranges.size(); i++) {
      KeyRange range = ranges.get(i);
      if (range.reachesDownTo(key) && range.reachesUpTo(key)) {
        return true;
      }
    }
    return false;
  }

  static long heapBytes(@Nullable VersionedValue version) {
    return version == null || version.isTombstone() || version instanceof VersionedValue.Stored
        ? 0
        : version.value().size();
  }
}
