package io.raftkv.client;

/** The revision and the consistency of a read. Immutable. */
public final class ReadOptions {
  /** The options for a linearizable read of the current state. */
  public static final ReadOptions DEFAULT = new ReadOptions(0, Consistency.LINEARIZABLE);

  private final long revision;
  private final Consistency consistency;

  private ReadOptions(long revision, Consistency consistency) {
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
    return new ReadOptions(number, consistency);
  }

  /** Returns a copy with this consistency. */
  public ReadOptions consistency(Consistency level) {
    return new ReadOptions(revision, level);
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
