package io.raftkv.application.plan;

/** The reason why a plan leaves a key as it is. */
public enum Obstacle {
  /** The key has changed since the plan was made, or since the change that is undone. */
  CHANGED,
  /** The wanted version's lease has ended. */
  LEASE_ENDED,
  /** The wanted version's time to live is over. */
  EXPIRED,
  /** The caller may not write the key, or use its lease. */
  FORBIDDEN,
  /** The key, its value or its time to live exceeds the node's present limits. */
  TOO_LARGE,
  /** The key holds a lock, or waits for one. Only its client may add or remove it. */
  LOCK,
  /** The key has a lease or would get one, and the caller has not asked for such keys. */
  LEASED,
  /** A copy would replace a key that has another value, deadline or lease. */
  EXISTS,
  /** The key may be the new name of a key whose old name cannot come back. */
  ONLY_COPY,
  /** A part of the key begins with a dot. The source is a directory, which has no such names. */
  HIDDEN
}
