package io.raftkv.application.port.log;

/**
 * Observes snapshots, for metrics. The methods run on a thread of the snapshots, and must neither
 * block nor throw.
 */
public interface SnapshotObserver {
  /** Notes the number of snapshots, and the size of the newest one on disk. */
  void snapshots(int count, long newestBytes);

  /** Notes that a snapshot was written, and how many nanoseconds that took. */
  void snapshotTaken(long nanos);
}
