package io.raftkv.application.port.log;

/**
 * Observes how a log uses its disk, for metrics and health. The methods run on the writing thread,
 * for one write at a time. They must neither block nor throw.
 */
public interface SyncObserver {
  /**
   * Notes that the log is about to use its disk: to write and sync, or to begin, end or remove a
   * file.
   */
  void writing();

  /** Notes how long a sync took, in nanoseconds. */
  void synced(long nanos);

  /** Notes that the log has finished using its disk, successfully or not. */
  void written();
}
