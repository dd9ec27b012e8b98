package io.raftkv.application.api;

/**
 * The reason why the store did not take a request. Nothing was changed, and the same request may be
 * sent again.
 */
public enum Refusal {
  /** Too many requests are waiting already. */
  OVERLOADED,
  /** No leader was found within the request's deadline. */
  NO_LEADER,
  /**
   * The keys use all the memory that they may use. Commands that add nothing still succeed, and so
   * do those that free memory.
   */
  STORE_FULL,
  /**
   * The keys use up the quota of their shard, so more memory would not help. Only the node that
   * responds to the client gives this reason: nodes send each other {@link #STORE_FULL}, which all
   * versions know.
   */
  OVER_QUOTA,
  /** The disk is full. Reads continue, and writes resume once there is room. */
  DISK_FULL,
  /**
   * The log needs a new file, and the system cannot create one, for another reason than a full
   * disk. Reads continue, and writes resume once the system can create files.
   */
  LOG_STALLED,
  /**
   * The log could not be written or synced. This node takes no more writes until it is restarted.
   */
  LOG_FAILED,
  /** The request waited in the queue until its deadline. */
  TIMED_OUT,
  /** The node has not yet read its log to the end. */
  RECOVERING,
  /** The cluster has removed this node, and the node stays out. */
  REMOVED,
  /**
   * The state of this node differs from the state of the others. The node serves nothing until its
   * data is replaced.
   */
  DIVERGED,
  /**
   * The log contains an entry that only a later version can apply. The node serves nothing until it
   * runs that version.
   */
  OUTDATED,
  /** Some nodes of the cluster run a version that does not know this kind of write. */
  UPGRADING,
  /** The command is larger than a log entry may be, or needs too many values from disk. */
  TOO_LARGE,
  /**
   * The keys are moving to another group, have moved, or have an intent of a transaction over
   * several shards.
   */
  MOVED,

  /** The node is shutting down. */
  SHUTTING_DOWN,
  /** The cluster is a standby, or demoted. The other site has the present state. */
  NOT_PRIMARY
}
