package io.raftkv.domain.state;

/**
 * Calculates the revision from which a restored store continues.
 *
 * <p>Clients may hold revisions that the backup does not know, from the original store or from one
 * that was restored earlier. None of them may be used again. So revisions continue from a number
 * that stands for the time, and grows faster than any store can write. The newest store then has
 * the highest revisions, in whichever order backups were restored.
 */
public final class RevisionBump {
  /** The revisions to skip for each millisecond; more than a store can create in that time. */
  static final long PER_MILLI = 1_000;

  /**
   * The beginning of 2026, before which no store existed. Counting from here keeps numbers short.
   */
  static final long BEGINNING_MILLIS = 1_767_225_600_000L;

  /** The fewest revisions to skip, even if the clock is behind: the writes of ten minutes. */
  static final long LEAST = PER_MILLI * 600_000;

  /**
   * The highest revision that a time leads to, even from a clock that is centuries ahead. It is
   * half of what JavaScript, which reads revisions as doubles, represents exactly.
   */
  static final long CEILING = 1L << 52;

  private RevisionBump() {}

  /**
   * Returns the revision after which a restored store continues.
   *
   * @param revision the last revision in the backup
   * @param nowMillis the time of the first batch after the restore
   */
  static long after(long revision, long nowMillis) {
    long elapsed =
        Math.clamp(nowMillis, BEGINNING_MILLIS, BEGINNING_MILLIS + CEILING / PER_MILLI)
            - BEGINNING_MILLIS;
    return Math.max(revision, PER_MILLI * elapsed) + LEAST;
  }

  /**
   * Returns whether a revision needs no bump to be far above another one. It may have come closer
   * since the last bump.
   */
  static boolean isFarAbove(long revision, long other) {
    return revision - other >= LEAST / 2;
  }

  /**
   * Returns the revision if it is far above the other one, and otherwise a later one that is. That
   * lies between those which the other store reaches by bumps of its own.
   */
  public static long farAbove(long revision, long other, long nowMillis) {
    return isFarAbove(revision, other)
        ? revision
        : after(Math.max(revision, other), nowMillis) + LEAST / 2;
  }
}
