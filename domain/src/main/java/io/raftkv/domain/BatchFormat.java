package io.raftkv.domain;

/**
 * The versions of the format of batches. A batch has the format of the {@link OldestRelease},
 * unless one of its commands needs a newer one. A leader holds such a command back while some
 * member does not know that format.
 */
public final class BatchFormat {
  /** The format of 2.0.0: fingerprints of requests, holders of leases, and tenancies. */
  public static final int THIRTEENTH = 13;

  /** The other format of 2.0.0: writes that spare the keys of locks. */
  public static final int FOURTEENTH = 14;

  public static final int NEWEST = FOURTEENTH;

  private BatchFormat() {}

  /** Returns the format of something that may need the thirteenth. */
  public static int thirteenthIf(boolean isNeeded) {
    return isNeeded ? THIRTEENTH : OldestRelease.FORMAT;
  }
}
