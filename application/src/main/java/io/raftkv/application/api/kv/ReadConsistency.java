package io.raftkv.application.api.kv;

/** The consistency of a read. */
public enum ReadConsistency {
  /** The read sees every write that was acknowledged before the read began. */
  LINEARIZABLE,
  /**
   * The read may miss writes that this node has not applied yet. The node may be behind the leader
   * by any amount.
   */
  STALE
}
