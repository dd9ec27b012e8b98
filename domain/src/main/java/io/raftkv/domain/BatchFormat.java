package io.raftkv.domain;

/**
 * The versions of the format of batches. Each command states the oldest one that can express it,
 * and a leader holds a command back while some member does not know that format.
 */
public final class BatchFormat {
  /** The format of version 0.1.0. */
  public static final int FIRST = 1;

  /** The format that has leases, long keys, commands over ranges of keys, and compaction. */
  public static final int SECOND = 2;

  /** The format that also has named roles, users with a root, and the switch for authentication. */
  public static final int THIRD = 3;

  /** The format that also has shards. */
  public static final int FOURTH = 4;

  /** The format that also has owners of leases, extended names, and more steps of shards. */
  public static final int FIFTH = 5;

  /** The format that also has fences, and the steps for them. */
  public static final int SIXTH = 6;

  /** The format that also has the commands of standby clusters. */
  public static final int SEVENTH = 7;

  /** The format that also has standbys with revisions of their own, or with no-split ranges. */
  public static final int EIGHTH = 8;

  /** The format in which a standby also takes a revision in pieces. */
  public static final int NINTH = 9;

  /** The format that also has checkpoints of leases. */
  public static final int TENTH = 10;

  /** The format that also has leases with negative ids. */
  public static final int ELEVENTH = 11;

  /** The format that also has the labels of changes. */
  public static final int TWELFTH = 12;

  /** The format of version 2.0.0, which also has the fingerprints of requests. */
  public static final int THIRTEENTH = 13;

  public static final int NEWEST = THIRTEENTH;

  /** The longest key of the first format, in bytes. */
  public static final int SHORT_KEY_MAX = 0xFFFF;

  private BatchFormat() {}

  /** Returns the format of something that names this lease, and otherwise has the least format. */
  public static int withLease(long lease, int least) {
    return lease < 0 ? Math.max(ELEVENTH, least) : least;
  }
}
