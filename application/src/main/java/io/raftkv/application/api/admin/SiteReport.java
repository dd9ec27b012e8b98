package io.raftkv.application.api.admin;

/**
 * The role that a site tells the other one, so that only one of them takes writes.
 *
 * @param peer the store that the site follows, or has handed over to; otherwise 0
 * @param revision the revision of the site's first group
 * @param followedRevision the revision of its primary's first group that a standby has; otherwise 0
 * @param lagMillis the age of a following standby's data, or {@link #NO_LAG}
 * @param archivedMillis the time of a report from the site's continuous backup; 0 if a quorum of
 *     the site has just confirmed the report
 */
public record SiteReport(
    long storeId,
    Writes writes,
    long peer,
    long revision,
    boolean hasShards,
    long followedRevision,
    long lagMillis,
    long archivedMillis) {
  /** The lag of a site that does not follow, or does not report its lag. */
  public static final long NO_LAG = -1;

  /** The site's treatment of writes. The names travel between sites. */
  public enum Writes {
    TAKEN,
    UNDECIDED,
    REFUSED
  }

  /** Returns whether the site has never had a key. */
  public boolean isEmpty() {
    return revision == 0 && !hasShards;
  }

  public boolean isArchived() {
    return archivedMillis != 0;
  }
}
