package io.raftkv.domain.lease;

import io.raftkv.domain.access.LeaseOwner;
import org.jspecify.annotations.Nullable;

/**
 * A lease in the replicated state. Only the leader measures how long the lease still lives. The
 * state knows at most a checkpoint of that time.
 *
 * @param id any number but 0
 * @param timeToLiveMillis the time for which a renewal extends the lease
 * @param grantIndex the index of the log entry that granted the lease; it distinguishes this lease
 *     from earlier ones with the same id
 * @param owner null in a copy, and if the grant named no owner
 * @param checkpoint the number of the latest checkpoint; 0 if there was none. A cleared checkpoint
 *     keeps its number, so that no earlier one can follow it
 * @param remainingMillis the time that a new leader gives the lease
 */
public record Lease(
    long id,
    long timeToLiveMillis,
    long grantIndex,
    @Nullable LeaseOwner owner,
    long checkpoint,
    long remainingMillis) {
  /**
   * The times to live from here on are those of copies. The first group measures the time of every
   * lease; the groups of shards have copies, which never run out.
   */
  private static final long COPY = 1L << 62;

  /** Rejects impossible numbers. */
  public Lease {
    if (id == 0 || timeToLiveMillis <= 0 || grantIndex <= 0) {
      throw new IllegalArgumentException("an impossible lease");
    }
    long leastMillis = checkpoint == 0 ? timeToLiveMillis : 1;
    if (checkpoint < 0 || remainingMillis < leastMillis || remainingMillis > timeToLiveMillis) {
      throw new IllegalArgumentException("an impossible checkpoint of a lease");
    }
  }

  /** Creates a lease without a checkpoint. */
  public Lease(long id, long timeToLiveMillis, long grantIndex, @Nullable LeaseOwner owner) {
    this(id, timeToLiveMillis, grantIndex, owner, 0, timeToLiveMillis);
  }

  /** Creates a lease without an owner. */
  public Lease(long id, long timeToLiveMillis, long grantIndex) {
    this(id, timeToLiveMillis, grantIndex, null);
  }

  /** Returns this lease with another checkpoint, which gives it its full time at most. */
  public Lease withCheckpoint(long number, long millis) {
    return new Lease(
        id, timeToLiveMillis, grantIndex, owner, number, Math.min(millis, timeToLiveMillis));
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
