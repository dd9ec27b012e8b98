package io.raftkv.domain.access;

/**
 * The entry that holds the revision of the {@link AuthState}, like etcd's auth revision.
 *
 * @param revision the number of changes made to the auth state; 0 until the first user exists
 */
public record AuthRevision(long revision) implements AuthEntry {
  /** Rejects a negative revision. */
  public AuthRevision {
    if (revision < 0) {
      throw new IllegalArgumentException("impossible directory");
    }
  }
}
