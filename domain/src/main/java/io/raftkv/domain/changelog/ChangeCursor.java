package io.raftkv.domain.changelog;

import java.util.Comparator;

/**
 * A place between two records of one group, or between two pieces of a large one. It means the same
 * on every replica.
 *
 * @param revision the group's revision at this place
 * @param revisionMillis the time of that revision, or 0 if it is unknown. The time tells whether a
 *     group that has lost its last writes has used the revision again
 * @param index the log entry of the next {@link ChangeEvent}, or an earlier one
 * @param ordinal the number of that entry's records with events that lie before this place
 * @param hash the short form of the group's state hash after {@link #lastEntry}, or 0 if it is
 *     unknown. The hash tells whether a group has had another state there
 * @param offset the number of the next revision's keys that lie before this place. If there are
 *     any, {@code revisionMillis} is the time of that revision
 */
public record ChangeCursor(
    long revision, long revisionMillis, long index, int ordinal, long hash, int offset) {
  /** The place at which the group of a new shard acquires its keys. */
  public static final ChangeCursor NEW_GROUP = new ChangeCursor(0, 0, 0, 0);

  /** The order of the places of events. */
  public static final Comparator<ChangeCursor> BY_ENTRY =
      Comparator.comparingLong(ChangeCursor::index).thenComparingInt(ChangeCursor::ordinal);

  private static final Comparator<ChangeCursor> BY_KEYS =
      Comparator.comparingLong(ChangeCursor::revision).thenComparingInt(ChangeCursor::offset);

  /** Rejects negative numbers. */
  public ChangeCursor {
    if (revision < 0 || index < 0 || ordinal < 0 || offset < 0) {
      throw new IllegalArgumentException("an impossible place in the change log");
    }
  }

  /** Creates a place without a hash. */
  public ChangeCursor(long revision, long revisionMillis, long index, int ordinal) {
    this(revision, revisionMillis, index, ordinal, 0, 0);
  }

  /** Returns the place of a state that has this revision, and has applied this entry last. */
  public static ChangeCursor afterEntry(long revision, long index) {
    return new ChangeCursor(revision, 0, index + 1, 0);
  }

  /** Returns the last log entry that certainly begins before this place. */
  public long lastEntry() {
    return ordinal == 0 ? index - 1 : index;
  }

  public ChangeCursor withHash(long other) {
    return new ChangeCursor(revision, revisionMillis, index, ordinal, other, offset);
  }

  public ChangeCursor withOffset(int other) {
    return new ChangeCursor(revision, revisionMillis, index, ordinal, hash, other);
  }

  /** Returns the last revision that begins before this place. */
  public long begunRevision() {
    return offset == 0 ? revision : revision + 1;
  }

  /** Returns whether this place is the other one, or a later one. */
  public boolean covers(ChangeCursor other) {
    return BY_KEYS.compare(this, other) >= 0 && BY_ENTRY.compare(this, other) >= 0;
  }

  /** Returns whether the places have one revision or one log entry from different histories. */
  public boolean contradicts(ChangeCursor other) {
    return (begunRevision() == other.begunRevision()
            && differ(revisionMillis, other.revisionMillis))
        || (lastEntry() == other.lastEntry() && differ(hash, other.hash));
  }

  private static boolean differ(long one, long other) {
    return one != 0 && other != 0 && one != other;
  }

  /** Returns the first place that covers both. */
  public ChangeCursor max(ChangeCursor other) {
    int keys = BY_KEYS.compare(other, this);
    ChangeCursor byRevision = keys > 0 || (keys == 0 && revisionMillis == 0) ? other : this;
    int order = BY_ENTRY.compare(other, this);
    ChangeCursor byEntry = order > 0 || (order == 0 && hash == 0) ? other : this;
    return new ChangeCursor(
        byRevision.revision,
        byRevision.revisionMillis,
        byEntry.index,
        byEntry.ordinal,
        byEntry.hash,
        byRevision.offset);
  }
}
