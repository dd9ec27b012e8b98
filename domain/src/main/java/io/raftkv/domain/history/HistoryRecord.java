package io.raftkv.domain.history;

import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import java.util.List;

/**
 * The effects of one command, or a piece of them. Immutable.
 *
 * @param changes the changes of keys in this piece; there may be none
 * @param events the other effects, which come with the last piece
 */
public record HistoryRecord(
    Kind kind, Mark from, Mark to, Changes changes, List<ChangeEvent> events) {
  /** The most changes in a piece, and in a block. */
  public static final int PIECE_CHANGES = 1024;

  /** The kind of a record. Blocks store the ordinals. */
  public enum Kind {
    /** The next revision has changed keys, and nothing else has happened. */
    KEYS,

    /** A command had events, or skipped revisions. It may have changed keys, too. */
    EVENTS,

    /** A transfer has replaced a version without a revision. Only reads of the past use it. */
    MOVED
  }

  /**
   * Returns the record that follows a place.
   *
   * @param left the number of changes in later pieces
   */
  public static HistoryRecord after(
      Mark from, Kind kind, Changes changes, List<ChangeEvent> events, int left) {
    if (changes.revision() < from.revision()) {
      throw new IllegalArgumentException(
          "revision " + changes.revision() + " cannot follow " + from.revision());
    }
    int size = Math.max(1, changes.changes().size());
    boolean isNew = changes.revision() > from.revision();
    boolean endsEvents = kind == Kind.EVENTS && left == 0 && changes.index() >= from.index();
    int nextOrdinal = changes.index() == from.index() ? from.ordinal() + 1 : 1;
    Mark to =
        new Mark(
            from.position() + size,
            changes.revision(),
            from.revisions() + (isNew && !changes.changes().isEmpty() ? 1 : 0),
            isNew ? changes.atMillis() : from.millis(),
            (isNew ? 0 : from.offset()) + size,
            left,
            endsEvents ? changes.index() : from.index(),
            endsEvents ? nextOrdinal : from.ordinal());
    return new HistoryRecord(kind, from, to, changes, events);
  }

  /** Returns whether the record has changes that clients see. */
  public boolean hasKeys() {
    return kind != Kind.MOVED && !changes.changes().isEmpty();
  }

  /** Returns whether the record has a version that it has replaced or removed. */
  boolean replaces() {
    return changes.changes().stream().anyMatch(change -> change.before() != null);
  }

  KeyChange changeAt(long position) {
    return changes.changes().get(Math.toIntExact(position - from.position()));
  }

  /** Returns the piece between two positions, which must overlap this record. */
  HistoryRecord slice(long first, long end) {
    if (first <= from.position() && end >= to.position()) {
      return this;
    }
    Mark begins = first <= from.position() ? from : within(first);
    Mark ends = end >= to.position() ? to : within(end);
    List<KeyChange> part =
        changes
            .changes()
            .subList(
                (int) (begins.position() - from.position()),
                (int) (ends.position() - from.position()));
    return new HistoryRecord(
        kind, begins, ends, changes.with(part), ends.left() == 0 ? events : List.of());
  }

  private Mark within(long position) {
    int rest = (int) (to.position() - position);
    return new Mark(
        position,
        to.revision(),
        to.revisions(),
        to.millis(),
        to.offset() - rest,
        to.left() + rest,
        from.index(),
        from.ordinal());
  }

  HistoryRecord with(List<KeyChange> others) {
    return new HistoryRecord(kind, from, to, changes.with(others), events);
  }

  /**
   * Returns the revision at which the transaction that this record resolves was prepared; else the
   * maximum.
   */
  long prepared() {
    long least = Long.MAX_VALUE;
    for (ChangeEvent event : events) {
      if (event instanceof ChangeEvent.Resolved(_, long prepared)) {
        least = Math.min(least, prepared);
      }
    }
    return least;
  }

  long eventBytes() {
    return events.isEmpty() ? 0 : events.stream().mapToLong(ChangeEvent::approximateBytes).sum();
  }
}
