package io.raftkv.adapters.raft.options;

import io.raftkv.application.port.log.SyncObserver;
import java.util.Map;

/**
 * Receives the events of a Raft group, for metrics. Called on any thread; must not block or throw.
 */
public interface RaftObserver extends SyncObserver {
  /** Observes nothing. */
  RaftObserver NONE =
      new RaftObserver() {
        @Override
        public void writing() {}

        @Override
        public void synced(long nanos) {}

        @Override
        public void written() {}

        @Override
        public void batchApplied(int commands) {}

        @Override
        public void confirmed(int reads, long nanos) {}

        @Override
        public void forwarded(long nanos) {}

        @Override
        public void installed(long nanos) {}

        @Override
        public void compacted(long entries, long nanos) {}

        @Override
        public void logSize(int segments, long bytes) {}

        @Override
        public void followersLag(Map<String, Long> entries) {}
      };

  /** Called when an entry with this many commands was applied. */
  void batchApplied(int commands);

  /** Called when the leadership was confirmed for this many reads, in this many nanoseconds. */
  void confirmed(int reads, long nanos);

  /** Called when a forwarded batch was answered, or failed, after this many nanoseconds. */
  void forwarded(long nanos);

  /** Called when the snapshot of another node was fetched, in this many nanoseconds. */
  void installed(long nanos);

  /** Called when this many entries were dropped from the log, in this many nanoseconds. */
  void compacted(long entries, long nanos);

  /** Reports the number of the log's segments, and their bytes on disk. */
  void logSize(int segments, long bytes);

  /**
   * Reports, every second, how many entries each follower lacks, by its name. The map is empty
   * while this node does not lead.
   */
  void followersLag(Map<String, Long> entries);
}
