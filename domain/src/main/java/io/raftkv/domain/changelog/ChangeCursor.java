package io.raftkv.domain.changelog;

import java.util.Comparator;

/**
 * A place between two records of one group. It means the same on every replica.
 *
 * @param revision the group's revision at this place
 * @param revisionMillis the time of that revision, or 0 if it is unknown. The time tells whether a
 *     group that has lost its last writes has used the revision again
 * @param index the log entry of the next {@link ChangeEvent}, or an earlier one
 * @param ordinal the number of that entry's records with events that lie before this place
 */
public record ChangeCursor(long revision, long revisionMillis, long index, int ordinal) {
  /** The place at which the group of a new shard acquires its keys. */
  public static final ChangeCursor NEW_GROUP = new ChangeCursor(0, 0, 0, 0);

  /** The order of the places of events. */
  public static final Comparator<ChangeCursor> BY_ENTRY =
      Comparator.comparingLong(ChangeCursor::index).thenComparingInt(ChangeCursor::ordinal);

  /** Rejects negative numbers. */
  public ChangeCursor {
    if (revision < 0 || index < 0 || ordinal < 0) {
      throw new IllegalArgumentException("an impossible place in the change log");
    }
  }

  /** Returns the place of a state that has this revision, and has applied this entry last. */
  public static ChangeCursor afterEntry(long revision, long index) {
    return new ChangeCursor(revision, 0, index + 1, 0);
  }

  /** Returns whether this place is the other one, or a later one. */
  public boolean covers(ChangeCursor other) {
    return revision >= other.revision && BY_ENTRY.compare(this, other) >= 0;
  }

  /** Returns whether both places have the same revision, from different writes. */
  public boolean contradicts(ChangeCursor other) {
    return revision == other.revision
        && revisionMillis != 0
        && other.revisionMillis != 0
        && revisionMillis != other.revisionMillis;
  }

  /** Returns the first place that covers both. */
  public ChangeCursor max(ChangeCursor other) {
    ChangeCursor byRevision =
        other.revision > revision || (other.revision == revision && revisionMillis == 0)
            ? other
            : this;
    ChangeCursor byEntry = BY_ENTRY.compare(other, this) > 0 ? other : this;
    return new ChangeCursor(
        byRevision.revision, byRevision.revisionMillis, byEntry.index, byEntry.ordinal);
  }
}
