package io.raftkv.application.undo;

/** The reason why a key cannot get its old state back. */
public enum Obstacle {
  /** The key has changed since the plan was made, or since the change that is undone. */
  CHANGED,
  /** The old value's lease has ended. */
  LEASE_ENDED,
  /** The old value's time to live is over. */
  EXPIRED,
  /** The caller may not write the key, or use its lease. */
  FORBIDDEN,
  /** The key or its value exceeds the node's present limits. */
  TOO_LARGE,
  /** The key holds a lock, or waits for one. Only its client may add or remove it. */
  LOCK
}
