package io.raftkv.adapters.storage.wal;

import io.raftkv.application.port.log.SnapshotObserver;
import io.raftkv.application.port.log.SyncObserver;

/** An observer of the log, for metrics. Called on the log's threads; must not block or throw. */
public interface WalObserver extends SnapshotObserver, SyncObserver {
  WalObserver NONE =
      new WalObserver() {
        @Override
        public void writing() {}

        @Override
        public void synced(long nanos) {}

        @Override
        public void written() {}

        @Override
        public void batchAppended(int commands) {}

        @Override
        public void segments(int count, long bytes) {}

        @Override
        public void snapshots(int count, long newestBytes) {}

        @Override
        public void snapshotTaken(long nanos) {}

        @Override
        public void compacted(long entries, long nanos) {}
      };

  /** Called when a batch with this many commands has been written to the log. */
  void batchAppended(int commands);

  /** Called when the segments change, with their number and their total size on disk. */
  void segments(int count, long bytes);

  /** Called when entries were removed from the log, with their number and the time that it took. */
  void compacted(long entries, long nanos);
}
