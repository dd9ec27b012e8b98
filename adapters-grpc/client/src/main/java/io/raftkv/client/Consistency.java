package io.raftkv.client;

/** The freshness of a read. */
public enum Consistency {
  /**
   * The default: the read sees every write that was acknowledged before the call, to any client.
   */
  LINEARIZABLE,
  /**
   * The read sees the state of the asked node, which may be old. It works even without a leader.
   */
  STALE
}
