package io.raftkv.domain.history;

import io.raftkv.domain.changelog.ChangeCursor;

/**
 * A place in the history, between two changes.
 *
 * @param position the number of changes before this place, as this replica counts. A record without
 *     changes counts as one
 * @param revision the revision of the last change
 * @param revisions the number of revisions with changes so far, as this replica counts
 * @param millis the time by which the group had reached the revision
 * @param offset the number of positions since the revision began
 * @param left the number of the revision's changes that follow
 * @param index the log entry of the last record with events, as in {@link ChangeCursor}
 */
public record Mark(
    long position,
    long revision,
    long revisions,
    long millis,
    long offset,
    int left,
    long index,
    int ordinal) {
  /** Rejects negative numbers. */
  public Mark {
    if ((position | revision | revisions | offset | left | index | ordinal) < 0) {
      throw new IllegalArgumentException("an impossible place in the history");
    }
  }

  /** Returns the beginning of a history that has no events up to this log entry. */
  public static Mark beginning(long revision, long millis, long index) {
    return new Mark(0, revision, 0, revision == 0 ? 0 : millis, 0, 0, index + 1, 0);
  }

  /** Returns the earliest cursor of a reader that has had everything before this place. */
  public ChangeCursor cursor() {
    return new ChangeCursor(revision, 0, index, ordinal);
  }
}
