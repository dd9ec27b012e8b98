package io.raftkv.application.node;

/**
 * The threads of a node's periodic tasks. Tasks that may block have several, so that certificates
 * are renewed even while the data's disk hangs.
 */
public enum TaskThread {
  TICKS,
  PLANNING,
  HALVING,
  FILES,
  DATA_DISK,
  DISK_PROBE,
  BACKUPS,
  ARCHIVE,
  KEYS,
  SCRUB,
  ERASURE,
  SHARDS,
  MOVES,
  STANDBY,
  STANDBY_AUTH;

  /** Returns whether the tasks of this thread may wait for a disk, a log or another node. */
  public boolean mayBlock() {
    return this != TICKS && this != PLANNING && this != HALVING;
  }

  /**
   * Returns whether the tasks use value files, which an interrupt would close. At a stop, such a
   * task ends with its next write instead.
   */
  public boolean usesValueFiles() {
    return this == SCRUB || this == ERASURE || this == STANDBY;
  }

  /** Returns whether the tasks sync files on a disk that the node's stop does not need. */
  public boolean syncsFiles() {
    return this == BACKUPS || this == ARCHIVE || this == DISK_PROBE;
  }
}
