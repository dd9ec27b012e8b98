package io.raftkv.domain.lease;

import io.raftkv.domain.access.LeaseOwner;
import org.jspecify.annotations.Nullable;

/**
 * A lease in the replicated state. The state does not know how long the lease still lives, since
 * only the leader measures that.
 *
 * @param id a positive number
 * @param timeToLiveMillis the time for which a renewal extends the lease
 * @param grantIndex the index of the log entry that granted the lease; it distinguishes this lease
 *     from earlier ones with the same id
 * @param owner null in a copy, and if the grant named no owner
 */
public record Lease(long id, long timeToLiveMillis, long grantIndex, @Nullable LeaseOwner owner) {
  /**
   * The times to live from here on are those of copies. The first group measures the time of every
   * lease; the groups of shards have copies, which never run out.
   */
  private static final long COPY = 1L << 62;

  /** Rejects impossible numbers. */
  public Lease {
    if (id <= 0 || timeToLiveMillis <= 0 || grantIndex <= 0) {
      throw new IllegalArgumentException("an impossible lease");
    }
  }

  /** Creates a lease without an owner. */
  public Lease(long id, long timeToLiveMillis, long grantIndex) {
    this(id, timeToLiveMillis, grantIndex, null);
  }

  /** Returns whether this is the copy of a lease of the first group. */
  public boolean isCopy() {
    return timeToLiveMillis >= COPY;
  }

  /**
   * Returns the time to live of copies of this lease. It distinguishes them from those of other
   * leases.
   */
  public long timeToLiveOfCopies() {
    return isCopy() ? timeToLiveMillis : COPY + grantIndex;
  }

  /** Returns the index of the first group's entry that granted the lease which this one copies. */
  public long grantIndexOfOriginal() {
    return timeToLiveOfCopies() - COPY;
  }
}
