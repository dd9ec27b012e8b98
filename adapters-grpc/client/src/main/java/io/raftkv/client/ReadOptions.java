package io.raftkv.client;

import java.time.Instant;

/** The revision or time, and the consistency of a read. Immutable. */
public final class ReadOptions {
  /** The options for a linearizable read of the current state. */
  public static final ReadOptions DEFAULT = new ReadOptions(0, 0, Consistency.LINEARIZABLE);

  private final long revision;
  private final long atMillis;
  private final Consistency consistency;

  private ReadOptions(long revision, long atMillis, Consistency consistency) {
    this.atMillis = atMillis;
    this.revision = revision;
    this.consistency = consistency;
  }

  /**
   * Returns a copy that reads the store as it was at this revision. The read fails with {@code
   * compacted} if the store no longer keeps the revision. It fails with {@code future_revision} if
   * the store has not reached the revision yet.
   *
   * @throws IllegalArgumentException if the revision is not positive
   */
  public ReadOptions atRevision(long number) {
    if (number < 1) {
      throw new IllegalArgumentException("revision: it is positive, not " + number);
    }
    return new ReadOptions(number, 0, consistency);
  }

  /**
   * Returns a copy that reads the store as it was at this time, to the millisecond, instead of at a
   * revision. The read fails with {@code compacted} if the time is before the kept history, with
   * {@code future_time} if it has not come yet, and with {@code upgrading} if the server is too
   * old.
   *
   * @throws IllegalArgumentException if the time is not after the epoch
   */
  public ReadOptions atTime(Instant time) {
    if (time.isBefore(Instant.ofEpochMilli(1))
        || time.isAfter(Instant.ofEpochMilli(Long.MAX_VALUE))) {
      throw new IllegalArgumentException(
          "time: it is a positive number of milliseconds since the epoch, not " + time);
    }
    return new ReadOptions(0, time.toEpochMilli(), consistency);
  }

  /** Returns a copy with this consistency. */
  public ReadOptions consistency(Consistency level) {
    return new ReadOptions(revision, atMillis, level);
  }

  /** Returns the time to read at, in milliseconds since the epoch; 0 means none. */
  public long atMillis() {
    return atMillis;
  }

  /** Returns the revision to read at; 0 means the current one. */
  public long revision() {
    return revision;
  }

  /** Returns the consistency of the read. */
  public Consistency consistency() {
    return consistency;
  }
}
