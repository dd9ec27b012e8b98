package io.raftkv.domain.access;

/**
 * The directory's own entry, which holds its revision.
 *
 * @param revision the number of changes made to the directory; 0 until the first user exists
 */
public record AuthRevision(long revision) implements AuthEntry {
  /** Rejects a negative revision. */
  public AuthRevision {
    if (revision < 0) {
      throw new IllegalArgumentException("impossible directory");
    }
  }
}
