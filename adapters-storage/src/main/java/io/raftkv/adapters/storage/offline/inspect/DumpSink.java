package io.raftkv.adapters.storage.offline.inspect;

import io.raftkv.adapters.storage.offline.SnapshotSummary;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.List;

/**
 * The receiver of a dump, which gets records and keys in the order in which the files hold them.
 */
public interface DumpSink {
  /**
   * Called before the records of a segment.
   *
   * @param file the path of the segment
   */
  void segment(String file);

  /**
   * Receives a record.
   *
   * @param offset the offset of the record in the segment; -1 in a Raft log, which has no durable
   *     index either
   * @param durableIndex the last entry that was known to be synced when the record was written
   */
  void record(LogEntry entry, long offset, long durableIndex);

  /**
   * Called before the keys of a snapshot.
   *
   * @param file the path of the snapshot
   */
  void snapshot(String file, SnapshotSummary summary);

  /** Receives a lease. All leases of a snapshot come before its keys. */
  void lease(Lease lease);

  /** Receives a key. */
  void key(Key key, VersionedValue versioned);

  /**
   * Receives a block of the history, with those of its records that are in the range. Their stored
   * values cannot be read.
   *
   * @param bytes the size in which the block is stored
   */
  void block(long firstRevision, long lastRevision, int bytes, List<HistoryRecord> records);
}
